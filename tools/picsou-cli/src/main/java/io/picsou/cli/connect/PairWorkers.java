package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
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

  /** Whether a registered connector has the settings that {@link #change} would give it. */
  boolean isCurrent(ConnectMirror mirror, ConnectorRole role, JsonNode connector)
      throws InterruptedException {
    return ConnectCluster.hasSettings(connector, accepted(mirror, role));
  }

  /** A connector's settings without the defaults that its workers forbid. */
  private Map<String, String> accepted(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return AcceptedSettings.negotiate(workers.get(mirror.sideOf(role)), mirror, role).settings();
  }

  /** The highest entry sequence in the committed offsets of a source connector; 0 if none. */
  long lastSequence(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    long last = 0;
    for (JsonNode each : workers.get(mirror.sideOf(role)).offsets(mirror.name(role))) {
      last = Math.max(last, each.path("offset").path("seq").asLong());
    }
    return last;
  }

  /**
   * Waits until each replica has written to its partition, or a task has failed. One replica is
   * enough for the first copy, but a link stalls later if the others cannot write. Workers without
   * exactly-once support commit offsets late, so this ends when such a task would have failed.
   */
  void awaitAllReplicas(ConnectMirror mirror) throws InterruptedException {
    long end = System.nanoTime() + FIRST_RECORD_TIMEOUT.toNanos();
    for (int round = 0; System.nanoTime() - end < 0; round++) {
      if ((haveWritten(mirror, ConnectorRole.ETCD_SOURCE)
              && haveWritten(mirror, ConnectorRole.PICSOU_SOURCE))
          || !failures(find(mirror)).isEmpty()) {
        return;
      }
      if (round == 1) {
        out.accept("  waiting for every replica to write to its partition of the topic");
      }
      Thread.sleep(OFFSETS_INTERVAL.toMillis());
    }
  }

  private boolean haveWritten(ConnectMirror mirror, ConnectorRole source)
      throws InterruptedException {
    Side side = mirror.sideOf(source);
    if (side.replicas() == 1) {
      return true;
    }
    JsonNode offsets = workers.get(side).offsets(mirror.name(source));
    return !offsets.isArray() || offsets.size() >= side.replicas();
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

  /** Updates a connector to the settings of the pair file. */
  void change(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    refuseOtherTopic(mirror, role, cluster.connectors().get(mirror.name(role)));
    cluster.change(mirror.name(role), accepted(mirror, role));
    say("changed the settings of", mirror, role);
  }

  /** The entries that a sink has not read from the old topic would be lost. */
  private static void refuseOtherTopic(
      ConnectMirror mirror, ConnectorRole role, JsonNode connector) {
    if (connector == null) {
      return;
    }
    String topic = ConnectCluster.settings(connector).get(role.isSource() ? "topic" : "topics");
    if (!mirror.topic(role).equals(topic)) {
      throw RsmException.fatal(
          ("%s uses topic %s, but the pair file now gives %s. A link cannot change its topics."
                  + " Undo the change, or make a new copy with picsou connect start --replace")
              .formatted(mirror.name(role), topic, mirror.topic(role)));
    }
  }

  /** Resumes a stopped connector. */
  void resume(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).resume(mirror.name(role));
    say("started", mirror, role);
  }

  /** Restarts a connector and its tasks, but only those that have failed. */
  void restart(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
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
