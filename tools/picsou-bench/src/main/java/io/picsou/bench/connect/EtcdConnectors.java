package io.picsou.bench.connect;

import io.picsou.bench.connect.Replicator.Connector;
import io.picsou.bench.connect.Replicator.Endpoints;
import io.picsou.bench.net.Network;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.testkit.ConnectWorkers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replicates etcd through a broker and two workers with exactly-once support. A Picsou link or
 * MirrorMaker 2 connects the etcd connectors. Not thread-safe.
 */
final class EtcdConnectors implements EtcdReplication {
  private static final Topology TOPOLOGY = new Topology(1, 0, 0, 0, 1);

  private final Replicator system;
  private final ConnectBench bench;
  private List<Connector> connectors = List.of();

  /** Starts the broker and the workers. */
  EtcdConnectors(Replicator system, Path directory) throws IOException, InterruptedException {
    this.system = system;
    this.bench = ConnectBench.start(TOPOLOGY, Network.LOOPBACK, directory, /* exactlyOnce= */ true);
  }

  @Override
  public void start(List<String> source, List<String> target)
      throws IOException, InterruptedException {
    connectors = pipeline(system, source, target, bench.newEndpoints(target.size()));
    Connector first = connectors.get(0);
    Connector last = connectors.get(connectors.size() - 1);
    // MirrorMaker 2 would take minutes to discover a topic that is created after its start.
    bench.createTopics(first.settings().get("topic"), last.settings().get("topics"), first.tasks());
    for (Connector connector : connectors) {
      bench.clusterOf(connector).create(connector);
    }
  }

  /**
   * Returns the connectors in the order in which a write passes them. Picsou's own have the
   * settings of {@code picsou connect start}.
   */
  static List<Connector> pipeline(
      Replicator system, List<String> source, List<String> target, Endpoints endpoints) {
    if (!system.isMirrorMaker()) {
      ConnectMirror mirror = mirror(source, target, endpoints);
      return List.of(
          connector(mirror, ConnectorRole.ETCD_SOURCE, Map.of()),
          connector(mirror, ConnectorRole.PICSOU_SINK, Map.of()),
          connector(mirror, ConnectorRole.PICSOU_SOURCE, Map.of()),
          connector(mirror, ConnectorRole.ETCD_SINK, Map.of()));
    }
    // MirrorMaker 2 needs only one copy of the log, so only one member is read.
    ConnectMirror mirror = mirror(source.subList(0, 1), target, endpoints);
    String topic = mirror.topic(ConnectorRole.ETCD_SOURCE);
    Map<String, String> settings = new HashMap<>(system.mirrorMaker(topic, TOPOLOGY, endpoints));
    settings.put("exactly.once.support", "required");
    settings.put("source.consumer.isolation.level", "read_committed");
    Map<String, String> oneCopy = Map.of("topics", system.target(topic), "tasks.max", "1");
    return List.of(
        connector(mirror, ConnectorRole.ETCD_SOURCE, Map.of()),
        new Connector(false, "mirrormaker", settings),
        connector(mirror, ConnectorRole.ETCD_SINK, oneCopy));
  }

  private static ConnectMirror mirror(
      List<String> source, List<String> target, Endpoints endpoints) {
    Side from = new Side("a", Map.of(EtcdConfig.ENDPOINTS, String.join(",", source)));
    Side to =
        new Side(
            "b",
            Map.of(
                EtcdConfig.ENDPOINTS, String.join(",", target),
                Side.RECEIVER_ADDRESSES, endpoints.places(),
                ConnectMirror.LISTEN, endpoints.listen()));
    Pair pair = new Pair("the benchmark", List.of(from, to), Map.of());
    return ConnectMirror.withNewId(pair, from, to, /* replace= */ false);
  }

  private static Connector connector(
      ConnectMirror mirror, ConnectorRole role, Map<String, String> overrides) {
    Map<String, String> settings = new HashMap<>(mirror.settings(role));
    settings.putAll(overrides);
    return new Connector(mirror.sideOf(role).equals(mirror.from()), mirror.name(role), settings);
  }

  Profiler profiler(Path output) throws IOException {
    return bench.profiler(output);
  }

  @Override
  public Map<String, Long> pids() {
    return Map.of(
        "broker", bench.brokerPids().get(0),
        "worker-A", bench.sendingCluster().workers().process(0).pid(),
        "worker-B", bench.receivingCluster().workers().process(0).pid());
  }

  @Override
  public void crash() throws IOException {
    ConnectWorkers workers = bench.receivingCluster().workers();
    workers.process(0).close();
    workers.start(0);
  }

  @Override
  public void checkHealthy() throws IOException, InterruptedException {
    for (Connector connector : connectors) {
      bench.clusterOf(connector).checkHealthy(connector.name());
    }
  }

  @Override
  public void close() {
    bench.close();
  }
}
