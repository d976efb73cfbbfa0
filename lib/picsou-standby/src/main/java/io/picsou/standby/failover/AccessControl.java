package io.picsou.standby.failover;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import java.util.Optional;

/**
 * How an etcd cluster keeps strangers out. Users and roles are not replicated, so a new standby
 * admits everybody, whatever its primary does.
 *
 * @param name the name of the cluster in messages
 * @param authentication asks the cluster whether it has authentication enabled
 */
public record AccessControl(String name, EtcdConfig config, Query authentication) {
  /** A request to etcd. */
  public interface Query {
    boolean isEnabled() throws InterruptedException;
  }

  /** Returns why this cluster must not get the keys of a primary, and the remedy. */
  public Optional<String> exposes(AccessControl primary) throws InterruptedException {
    if (authentication.isEnabled() || KvClient.requiresCertificate(config)) {
      return Optional.empty();
    }
    boolean hasLogin = primary.authentication.isEnabled();
    if (!hasLogin && !KvClient.requiresCertificate(primary.config)) {
      return Optional.empty();
    }
    return Optional.of(
        ("etcd of %s has authentication disabled, whereas %s takes %s, so every client that can"
                + " connect could read and change the copy. Create the users of %1$s and run"
                + " `etcdctl auth enable` there, or let it require client certificates.")
            .formatted(name, primary.name, hasLogin ? "a login" : "a client certificate"));
  }
}
