package io.picsou.etcd.client.watch;

import io.grpc.Status;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdMember;
import java.util.List;

/**
 * The connection and the login that all prefixes share at one member. They all notice the same
 * failure, but only the first one reconnects, because each login costs etcd a password hash.
 * Thread-safe.
 */
public final class SharedMember implements AutoCloseable {
  private final EtcdMember member;
  private final QuorumProbe probe;
  private long generation;

  private SharedMember(EtcdConfig config, String url) {
    this.member = new EtcdMember(config, url, /* requireLeader= */ true);
    this.probe = new QuorumProbe(member);
  }

  /** Creates lazy connections to all members in the settings. */
  public static List<SharedMember> allOf(EtcdConfig config) {
    return config.endpoints().stream().map(url -> new SharedMember(config, url)).toList();
  }

  EtcdMember member() {
    return member;
  }

  QuorumProbe probe() {
    return probe;
  }

  /** Returns the number of reconnects so far. */
  synchronized long generation() {
    return generation;
  }

  /** Reconnects, unless that has happened since the failed request was sent. */
  synchronized void reconnect(long requestGeneration, Status failure) {
    if (requestGeneration == generation) {
      generation++;
      member.reconnect(failure);
    }
  }

  @Override
  public void close() {
    member.close();
  }

  @Override
  public String toString() {
    return member.toString();
  }
}
