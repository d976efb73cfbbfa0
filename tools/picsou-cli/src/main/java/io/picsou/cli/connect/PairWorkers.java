package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.picsou.cli.connect.check.AcceptedSettings;
import io.picsou.cli.connect.check.Finding;
import io.picsou.cli.connect.check.Preflight;
import io.picsou.cli.connect.pair.ConnectCluster;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.rest.RestLogin;
import io.picsou.cli.status.StackTraces;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds, creates, starts and stops a mirror's connectors at the workers of both sides, and prints
 * each change. Not thread-safe.
 */
final class PairWorkers {
  private static final long STOP_NANOS = 60_000_000_000L;
  private static final long PAUSE_MILLIS = 200;

  /** A source task fails 20 s after it has found that its partition does not exist. */
  private static final Duration FIRST_RECORD_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration OFFSETS_INTERVAL = Duration.ofSeconds(2);

  private final Map<Side, ConnectCluster> workers = new HashMap<>();
  private final Consumer<String> out;

  PairWorkers(Pair pair, RestLogin login, Consumer<String> out) {
    pair.sides()
        .forEach(side -> workers.put(side, new ConnectCluster(side, login.security(), out)));
    this.out = out;
  }

  PairWorkers(Map<Side, ConnectCluster> workers, Consumer<String> out) {
    this.workers.putAll(workers);
    this.out = out;
  }

  /** Prints one line. */
  void say(String line) {
    out.accept(line);
  }

  /**
   * Returns those connectors of a mirror that exist.
   *
   * @param where selects the sides whose workers are queried
   */
  Map<ConnectorRole, JsonNode> find(ConnectMirror mirror, Predicate<Side> where)
      throws InterruptedException {
    Map<Side, Map<String, JsonNode>> all = new HashMap<>();
    for (Map.Entry<Side, ConnectCluster> each : workers.entrySet()) {
      if (where.test(each.getKey())) {
        all.put(each.getKey(), each.getValue().connectors());
      }
    }
    Map<ConnectorRole, JsonNode> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : ConnectorRole.values()) {
      JsonNode connector = all.getOrDefault(mirror.sideOf(role), Map.of()).get(mirror.name(role));
      if (connector != null) {
        found.put(role, connector);
      }
    }
    return found;
  }

  Map<ConnectorRole, JsonNode> find(ConnectMirror mirror) throws InterruptedException {
    return find(mirror, side -> true);
  }

  /** Returns the names of other connectors that write to a side's etcd cluster. */
  List<String> otherEtcdSinks(ConnectMirror mirror, Side side) throws InterruptedException {
    List<String> names = new ArrayList<>();
    List<String> members = addresses(side.settings());
    for (Map.Entry<String, JsonNode> each : workers.get(side).connectors().entrySet()) {
      Map<String, String> settings = ConnectCluster.settings(each.getValue());
      boolean isSink = settings.getOrDefault("connector.class", "").contains("EtcdSink");
      if (isSink
          && !each.getKey().equals(mirror.name(ConnectorRole.ETCD_SINK))
          && !Collections.disjoint(members, addresses(settings))) {
        names.add(each.getKey());
      }
    }
    return names;
  }

  private static List<String> addresses(Map<String, String> settings) {
    return Side.items(settings.getOrDefault(EtcdConfig.ENDPOINTS, "")).stream()
        .map(each -> each.replaceFirst("^https?://", ""))
        .toList();
  }

  /** Fails if a link would take the topic or the ports of another one. */
  void refuseTakenResources(ConnectMirror mirror) throws InterruptedException {
    for (ConnectorRole source : List.of(ConnectorRole.ETCD_SOURCE, ConnectorRole.PICSOU_SOURCE)) {
      Map<String, Map<String, String>> registered = new HashMap<>();
      workers
          .get(mirror.sideOf(source))
          .connectors()
          .forEach((name, each) -> registered.put(name, ConnectCluster.settings(each)));
      Neighbors.check(mirror, source, registered);
    }
  }

  /** A new check of both sides. */
  Preflight preflight() {
    return new Preflight(workers);
  }

  /**
   * Runs the checks of {@code picsou connect check} for one direction, and prints their warnings.
   * Changes nothing.
   *
   * @throws RsmException with one line for each error; retriable if a side is unreachable
   */
  void validate(ConnectMirror mirror) throws InterruptedException {
    Preflight preflight = preflight();
    preflight.check(mirror);
    List<Finding> findings = preflight.findings();
    findings.stream()
        .filter(each -> each.level() == Finding.Level.WARNING)
        .forEach(each -> out.accept(each.toString()));
    String errors =
        findings.stream()
            .filter(Finding::isError)
            .map(Finding::text)
            .collect(Collectors.joining(System.lineSeparator()));
    if (!errors.isEmpty()) {
      throw new RsmException(errors, preflight.sawUnreachableSide(), null);
    }
  }

  /** A connector's settings without the defaults that its workers forbid. */
  Map<String, String> accepted(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return AcceptedSettings.negotiate(workers.get(mirror.sideOf(role)), mirror, role).settings();
  }

  /** The highest entry sequence in the committed offsets of a source connector; 0 if none. */
  long lastSequence(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    long last = 0;
    for (JsonNode offset : offsets(mirror, role).values()) {
      last = Math.max(last, SourceOffsets.sequence(offset));
    }
    return last;
  }

  /** The committed offsets of a source connector, by source partition. */
  Map<JsonNode, JsonNode> offsets(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    Map<JsonNode, JsonNode> offsets = new LinkedHashMap<>();
    for (JsonNode each : workers.get(mirror.sideOf(role)).offsets(mirror.name(role))) {
      if (each.path("offset").isObject()) {
        offsets.put(each.path("partition"), each.path("offset"));
      }
    }
    return offsets;
  }

  /**
   * Gives every replica of a stopped source connector the same offset, and deletes the offsets of
   * former replicas.
   *
   * @param offset JSON's null to start at the beginning of the log
   */
  void moveReplicas(ConnectMirror mirror, ConnectorRole role, JsonNode offset)
      throws InterruptedException {
    Map<JsonNode, JsonNode> offsets = new LinkedHashMap<>();
    Map<String, String> settings = mirror.settings(role);
    String log = settings.getOrDefault("rsm.id", settings.get("picsou.sending.cluster"));
    for (int replica = 0; replica < mirror.sideOf(role).replicas(); replica++) {
      offsets.put(SourceOffsets.partition(log, replica), offset);
    }
    offsets(mirror, role).keySet().forEach(each -> offsets.putIfAbsent(each, NullNode.instance));
    workers.get(mirror.sideOf(role)).alterOffsets(mirror.name(role), offsets);
    say("set the offsets of", mirror, role);
  }

  /**
   * Waits until each replica has written to its partition, or a task has failed. One replica is
   * enough for the first copy, but a link stalls later if the others cannot write. Workers without
   * exactly-once support commit offsets late, so this ends when such a task would have failed.
   *
   * @param after the entry after which the topics begin
   */
  void awaitAllReplicas(ConnectMirror mirror, long after) throws InterruptedException {
    long end = System.nanoTime() + FIRST_RECORD_TIMEOUT.toNanos();
    for (int round = 0; System.nanoTime() - end < 0; round++) {
      if ((haveWritten(mirror, ConnectorRole.ETCD_SOURCE, after)
              && haveWritten(mirror, ConnectorRole.PICSOU_SOURCE, after))
          || !failures(find(mirror)).isEmpty()) {
        return;
      }
      if (round == 1) {
        out.accept("  waiting for every replica to write to its partition of the topic");
      }
      Thread.sleep(OFFSETS_INTERVAL.toMillis());
    }
  }

  private boolean haveWritten(ConnectMirror mirror, ConnectorRole source, long after)
      throws InterruptedException {
    Side side = mirror.sideOf(source);
    if (side.replicas() == 1) {
      return true;
    }
    JsonNode offsets = workers.get(side).offsets(mirror.name(source));
    return !offsets.isArray()
        || offsets.findValues("offset").stream()
                .filter(offset -> SourceOffsets.sequence(offset) > after)
                .count()
            >= side.replicas();
  }

  /** Restarts all tasks of a connector, not only those that have failed. */
  void restartTasks(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).restart(mirror.name(role), false);
    say("restarted", mirror, role);
  }

  /**
   * Creates a connector of a new link in the state STOPPED. A source's offsets are reset. A sink
   * keeps those of a named topic, and skips the records of earlier links.
   */
  void create(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    String name = mirror.name(role);
    cluster.create(name, accepted(mirror, role));
    if (role.isSource()) {
      cluster.resetOffsets(name);
    }
    say("registered", mirror, role);
  }

  /** Replaces the settings of a connector. */
  void change(ConnectMirror mirror, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    workers.get(mirror.sideOf(role)).change(mirror.name(role), settings);
    say("changed the settings of", mirror, role);
  }

  /** Starts a connector that is stopped or has failed. Returns false if it runs already. */
  boolean start(ConnectMirror mirror, ConnectorRole role, JsonNode connector)
      throws InterruptedException {
    if (ConnectCluster.isStopped(connector)) {
      resume(mirror, role);
    } else if (!failures(Map.of(role, connector)).isEmpty()) {
      restart(mirror, role);
    } else {
      return false;
    }
    return true;
  }

  /** Resumes a stopped connector. */
  void resume(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).resume(mirror.name(role));
    say("started", mirror, role);
  }

  /** Restarts a connector and its tasks, but only those that have failed. */
  private void restart(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).restart(mirror.name(role), true);
    say("restarted", mirror, role);
  }

  /** Stops a connector, and waits until its tasks have ended. It keeps its offsets. */
  void stop(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    String name = mirror.name(role);
    if (cluster.isFullyStopped(name)) {
      return;
    }
    cluster.stop(name);
    long end = System.nanoTime() + STOP_NANOS;
    while (!cluster.isFullyStopped(name)) {
      if (System.nanoTime() - end > 0) {
        throw RsmException.fatal(
            "%s has not stopped within a minute; check the logs of %s's workers, then run this command again"
                .formatted(name, mirror.sideOf(role).name()));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    say("stopped", mirror, role);
  }

  /** Removes a connector that was stopped. */
  void remove(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).remove(mirror.name(role));
    say("removed", mirror, role);
  }

  private void say(String what, ConnectMirror mirror, ConnectorRole role) {
    out.accept("  %s %s at %s".formatted(what, mirror.name(role), mirror.sideOf(role).name()));
  }

  /** Returns one line for each distinct failure of the connectors and their tasks. */
  static List<String> failures(Map<ConnectorRole, JsonNode> found) {
    List<String> failures = new ArrayList<>();
    found.forEach(
        (role, connector) -> {
          JsonNode status = connector.path("status");
          List<JsonNode> parts = new ArrayList<>(List.of(status.path("connector")));
          status.path("tasks").forEach(parts::add);
          for (JsonNode part : parts) {
            if (part.path("state").asText().equals("FAILED")) {
              failures.add(
                  "%s has failed: %s"
                      .formatted(
                          status.path("name").asText(),
                          StackTraces.summary(part.path("trace").asText())));
            }
          }
        });
    return failures.stream().distinct().toList();
  }
}
