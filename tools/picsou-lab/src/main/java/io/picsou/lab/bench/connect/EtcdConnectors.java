package io.picsou.lab.bench.connect;

import static java.util.Collections.frequency;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.lab.bench.connect.Replicator.Connector;
import io.picsou.lab.bench.connect.Replicator.Endpoints;
import io.picsou.lab.bench.net.Network;
import io.picsou.lab.bench.net.TcpConditions;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.Pair;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replicates etcd through one broker, one worker at the primary, and the workers of the standby. A
 * Picsou link or MirrorMaker 2 connects the etcd connectors. Not thread-safe.
 */
final class EtcdConnectors implements EtcdReplication {
  /** Provides the settings of one of a pair's connectors. */
  interface Settings {
    Map<String, String> of(PairLink mirror, ConnectorRole role) throws InterruptedException;
  }

  private final Replicator system;
  private final ConnectBench bench;
  private List<Connector> connectors = List.of();

  /** Starts the broker and the workers. */
  EtcdConnectors(Replicator system, EtcdOptions options, Path directory)
      throws IOException, InterruptedException {
    this.system = system;
    Topology topology = new Topology(options.workers(), 1, 0, 0, 0, TcpConditions.DEFAULT, 1);
    this.bench = ConnectBench.start(topology, Network.LOOPBACK, directory, options.servers());
  }

  @Override
  public void start(List<String> source, List<String> target)
      throws IOException, InterruptedException {
    connectors =
        pipeline(system, source, target, bench.newEndpoints(target.size()), this::negotiate);
    Connector first = connectors.get(0);
    Connector last = connectors.get(connectors.size() - 1);
    Map<String, String> topic = renamed(first.settings(), "topic.creation.default.", "");
    topic.keySet().removeAll(List.of("partitions", "replication.factor"));
    // MirrorMaker 2 would take minutes to discover a topic that is created after its start.
    bench.createTopics(
        first.settings().get("topic"), last.settings().get("topics"), first.tasks(), topic);
    for (Connector connector : connectors) {
      bench.clusterOf(connector).create(connector);
    }
  }

  private Map<String, String> negotiate(PairLink mirror, ConnectorRole role)
      throws InterruptedException {
    boolean sending = mirror.sideOf(role).equals(mirror.from());
    return (sending ? bench.sendingCluster() : bench.receivingCluster()).negotiate(mirror, role);
  }

  /** Returns the connectors in the order in which a write passes them. */
  static List<Connector> pipeline(
      Replicator system,
      List<String> source,
      List<String> target,
      Endpoints endpoints,
      Settings accepted)
      throws InterruptedException {
    // MirrorMaker 2 needs only one copy of the log, so only one member is read.
    PairLink mirror =
        mirror(system.isMirrorMaker() ? source.subList(0, 1) : source, target, endpoints);
    Connector reader = connector(mirror, ConnectorRole.READER, accepted);
    Connector sender = connector(mirror, ConnectorRole.SENDER, accepted);
    Connector receiver = connector(mirror, ConnectorRole.RECEIVER, accepted);
    Connector applier = connector(mirror, ConnectorRole.WRITER, accepted);
    if (!system.isMirrorMaker()) {
      return List.of(reader, sender, receiver, applier);
    }
    // It consumes like a sender, but keeps its larger fetches, and produces like a receiver.
    // The etcd source paces its batches, so a delay of its own would only age the copy.
    String topic = mirror.topic(ConnectorRole.READER);
    Map<String, String> settings =
        system.mirrorMaker(topic, new Topology(1, 0, 0, 0, 1), endpoints);
    renamed(sender.settings(), "consumer.override.", "source.consumer.")
        .forEach(settings::putIfAbsent);
    for (String prefix : List.of("producer.override.", "consumer.override.")) {
      settings.putAll(renamed(receiver.settings(), prefix, prefix));
    }
    applier.settings().putAll(Map.of("topics", system.target(topic), "tasks.max", "1"));
    return List.of(reader, new Connector(false, "mirrormaker", settings), applier);
  }

  /** Returns the settings that have a prefix, with another prefix in its place. */
  private static Map<String, String> renamed(Map<String, String> settings, String from, String to) {
    Map<String, String> renamed = new HashMap<>();
    settings.forEach((key, value) -> {
      if (key.startsWith(from)) {
        renamed.put(to + key.substring(from.length()), value);
      }
    });
    return renamed;
  }

  private static PairLink mirror(List<String> source, List<String> target, Endpoints endpoints) {
    PairSide from = new PairSide("a", Map.of(EtcdConfig.ENDPOINTS, String.join(",", source)));
    PairSide to =
        new PairSide(
            "b",
            Map.of(
                EtcdConfig.ENDPOINTS, String.join(",", target),
                PairSide.RECEIVER_ADDRESSES, endpoints.places(),
                PairLink.LISTEN, endpoints.listen()));
    Pair pair = new Pair("the benchmark", List.of(from, to), Map.of());
    return PairLink.withNewId(pair, from, to, /* replace= */ false);
  }

  private static Connector connector(PairLink mirror, ConnectorRole role, Settings accepted)
      throws InterruptedException {
    Map<String, String> settings = new HashMap<>(accepted.of(mirror, role));
    return new Connector(mirror.sideOf(role).equals(mirror.from()), mirror.name(role), settings);
  }

  Profiler profiler(Path output) throws IOException {
    return bench.profiler(output);
  }

  @Override
  public Map<String, Long> pids() {
    return bench.pids();
  }

  @Override
  public String crash() throws IOException, InterruptedException {
    WorkerGroup standby = bench.receivingCluster();
    if (standby.workers().size() == 1) {
      standby.kill(0);
      return null;
    }
    String link = connectors.get(connectors.size() - 2).name();
    String sink = connectors.get(connectors.size() - 1).name();
    List<Integer> receivers = standby.checkHealthy(link).stream().map(standby::workerOf).toList();
    List<Integer> active = new ArrayList<>();
    for (Task task : standby.checkHealthy(sink)) {
      if (standby.isActiveApplier(sink, task)) {
        active.add(standby.workerOf(task));
      }
    }
    int victim = victim(receivers, active);
    standby.kill(victim);
    return "%s with %s of %s tasks of %s and %s of %s active appliers"
        .formatted(
            standby.isLeader(victim) ? "Connect's leader" : "a worker",
            frequency(receivers, victim),
            receivers.size(),
            link,
            frequency(active, victim),
            active.size());
  }

  /** Given the worker of each task, returns that with most receivers, and then most appliers. */
  static int victim(List<Integer> receivers, List<Integer> activeAppliers) {
    return Collections.max(
        receivers,
        Comparator.<Integer>comparingInt(worker -> frequency(receivers, worker))
            .thenComparingInt(worker -> frequency(activeAppliers, worker)));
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
