package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.Etcdctl;
import io.picsou.standby.failover.ClusterAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;

/** A source and a target, each with a client of its first member. */
final class TwoClusters implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);

  final EtcdCluster from;
  final EtcdCluster to;
  final EtcdClient source;
  EtcdClient target;

  private Map<String, String> targetLogin = Map.of();

  private TwoClusters(EtcdCluster from, EtcdCluster to) {
    this.from = from;
    this.to = to;
    this.source = new EtcdClient(from.endpoint(0));
    this.target = new EtcdClient(to.endpoint(0));
  }

  static TwoClusters start(Path directory, int members) {
    return new TwoClusters(
        EtcdCluster.start(directory.resolve("from"), members),
        EtcdCluster.start(directory.resolve("to"), members));
  }

  /** Returns settings that mirror all keys. */
  MirrorSettings all() {
    return MirrorRun.settings(from.endpoints(), to.endpoints(), "", "");
  }

  /** Returns settings that mirror a prefix to the same prefix. */
  MirrorSettings below(String prefix) {
    Map<String, String> end = new HashMap<>(targetLogin);
    end.put(EtcdConfig.ENDPOINTS, to.endpoints());
    return new MirrorSettings(
        all().source(), new ClusterAccess(end, Map.of()), prefix, prefix, false);
  }

  /** Enables authentication in the target. Its client and {@link #below} then log in as root. */
  void protectTarget() {
    Etcdctl.enableAuthentication(to);
    targetLogin = Map.of(EtcdConfig.USER, "root", EtcdConfig.PASSWORD, "secret");
    target.close();
    target = new EtcdClient(to.endpoint(0), targetLogin);
  }

  /** Returns the keys with a prefix, without the reserved ones. */
  static Map<String, String> data(EtcdClient client, String prefix) {
    Map<String, String> content = client.content();
    content.keySet().removeIf(key -> !key.startsWith(prefix) || key.startsWith("picsou/"));
    return content;
  }

  void assertEqual(String prefix) {
    assertThat(data(target, prefix)).isEqualTo(data(source, prefix));
  }

  void awaitEqual(String prefix) {
    Awaitility.await().atMost(LIMIT).untilAsserted(() -> assertEqual(prefix));
  }

  @Override
  public void close() {
    source.close();
    target.close();
    from.close();
    to.close();
  }
}
