package io.picsou.cli.connect;

import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.rest.RegisteredConnector;
import io.picsou.cli.rest.RegisteredConnector.Task;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.Replication.Position;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Applies the entries that are still in the topics of a link, before a promotion without the source
 * or a {@link Handover}. The standby's topic must be drained. The source's topic is drained if its
 * workers and the link work. Not thread-safe.
 */
final class ConnectorDrain {
  /** How long the sink may make no progress before it is restarted, which happens once. */
  private static final Duration SINK_IDLE = Duration.ofSeconds(3);

  /** After this time, the tasks may be those of a worker that has crashed and returned empty. */
  private static final Duration SINK_LOST = Duration.ofSeconds(20);

  /** The default session timeout of Kafka's consumers. */
  private static final long DEFAULT_SESSION_MILLIS = 45_000;

  /** After that timeout, the group's heartbeat and the applier's takeover need this long. */
  private static final Duration TAKEOVER = Duration.ofSeconds(6);

  /**
   * New tasks need this long: brokers delay an empty group's first rebalance by 3 s, repeatedly,
   * and a consumer may first wait 10 s for a silent broker.
   */
  private static final Duration GROUP_START = Duration.ofSeconds(20);

  private static final long POLL_MILLIS = 300;

  private final PairWorkers workers;
  private final ConnectMirror link;
  private final Duration linkTimeout;
  private final Duration sinkTimeout;

  /** The last entry in the source's topic; 0 if that is not known. */
  private long lastAtSource;

  /** Whether the source's topic may have entries after its committed offsets. */
  private boolean sourceOffsetsLag;

  /** Whether a handover was interrupted. It has drained the topics, and must stay stopped. */
  private boolean isHandingOver;

  /** The connectors when the drain began. */
  private Map<ConnectorRole, RegisteredConnector> connectors;

  /**
   * @param linkTimeout how long to wait for a link that makes no progress
   * @param sinkTimeout how long to wait for a sink that makes no progress
   */
  ConnectorDrain(
      PairWorkers workers, ConnectMirror link, Duration linkTimeout, Duration sinkTimeout) {
    this.workers = workers;
    this.link = link;
    this.linkTimeout = linkTimeout;
    this.sinkTimeout = sinkTimeout;
  }

  /**
   * Starts every connector that carries entries from the source's topic to the standby. Of the pair
   * file, the sink gets only the standby's members and login.
   *
   * @param found the link's connectors at the sides whose workers answer
   */
  void begin(Map<ConnectorRole, RegisteredConnector> found) throws InterruptedException {
    begin(found, link.settings(ConnectorRole.ETCD_SINK), Side::isEtcdConnection);
    RegisteredConnector source = found.get(ConnectorRole.ETCD_SOURCE);
    sourceOffsetsLag =
        source != null && !source.isExactlyOnce() && source.tasks().stream().anyMatch(Task::runs);
  }

  /**
   * Stops the etcd source for a moment, which commits its offsets. During {@link #begin}, that
   * would hide from the caller that clients are still writing.
   */
  private void findEndOfSourceTopic() throws InterruptedException {
    try {
      long last =
          PairSession.askLostSide(
              link.from(),
              () -> {
                workers.stop(link, ConnectorRole.ETCD_SOURCE);
                return workers.lastSequence(link, ConnectorRole.ETCD_SOURCE);
              });
      lastAtSource = Math.max(lastAtSource, last);
    } catch (RsmException e) {
      workers.say(
          "Cannot find the end of the topic at %s: %s"
              .formatted(link.from().name(), e.getMessage()));
    } finally {
      resumeSource();
    }
  }

  private void resumeSource() throws InterruptedException {
    try {
      PairSession.askLostSide(
          link.from(),
          () -> {
            workers.resume(link, ConnectorRole.ETCD_SOURCE);
            workers.ensureTasks(link, ConnectorRole.ETCD_SOURCE);
            return null;
          });
    } catch (RsmException e) {
      workers.say(
          "%s may stay stopped until the next picsou connect start: %s"
              .formatted(link.name(ConnectorRole.ETCD_SOURCE), e.getMessage()));
    }
  }

  /**
   * Like {@link #begin(Map)}, but changes other settings of the sink.
   *
   * @param changes selects the settings that get their wanted value, or are removed
   */
  void begin(
      Map<ConnectorRole, RegisteredConnector> found,
      Map<String, String> wanted,
      Predicate<String> changes)
      throws InterruptedException {
    connectors = found;
    isHandingOver = Handover.isUnfinished(link, found);
    if (isHandingOver) {
      return;
    }
    reconfigureSink(found.get(ConnectorRole.ETCD_SINK), wanted, changes);
    for (ConnectorRole role : List.of(ConnectorRole.PICSOU_SOURCE, ConnectorRole.ETCD_SINK)) {
      start(role, found.get(role));
    }
    try {
      if (found.containsKey(ConnectorRole.ETCD_SOURCE)) {
        lastAtSource = workers.lastSequence(link, ConnectorRole.ETCD_SOURCE);
      }
      if (found.containsKey(ConnectorRole.PICSOU_SINK)) {
        start(ConnectorRole.PICSOU_SINK, found.get(ConnectorRole.PICSOU_SINK));
      }
    } catch (RsmException e) {
      workers.say("Cannot drain the topic at %s: %s".formatted(link.from().name(), e.getMessage()));
    }
  }

  /** One live task is enough for a drain, so the others are not moved. */
  private void start(ConnectorRole role, RegisteredConnector connector)
      throws InterruptedException {
    int lost = workers.lostTasks(link.sideOf(role), connector).size();
    if (lost > 0 && lost == connector.tasks().size()) {
      // Moving tasks may register the connector again. Without senders, that risk gains nothing.
      if (role != ConnectorRole.PICSOU_SOURCE
          || connectors.containsKey(ConnectorRole.PICSOU_SINK)) {
        workers.reassign(link, role);
      }
    } else if (workers.start(link, role, connector)) {
      workers.ensureTasks(link, role);
    }
  }

  private void reconfigureSink(
      RegisteredConnector sink, Map<String, String> wanted, Predicate<String> changes)
      throws InterruptedException {
    Map<String, String> settings = new TreeMap<>(sink.settings());
    settings.keySet().removeIf(changes);
    wanted.keySet().stream().filter(changes).forEach(key -> settings.put(key, wanted.get(key)));
    if (sink.settings().equals(settings)) {
      return;
    }
    try {
      workers.change(link, ConnectorRole.ETCD_SINK, settings);
      workers.ensureInstance(link, ConnectorRole.ETCD_SINK);
    } catch (RsmException e) {
      // The old settings may still work. If they do not, the drain reports it.
      workers.say("The sink keeps its settings: " + e.getMessage());
    }
  }

  /**
   * Stops the receivers, and waits until the sink has applied all that they have received.
   *
   * @return why the sink has not, or nothing if it has
   */
  Optional<String> finish(Position applied) throws InterruptedException {
    if (isHandingOver) {
      return Optional.empty();
    }
    if (sourceOffsetsLag) {
      findEndOfSourceTopic();
    }
    awaitLink(lastAtSource, applied);
    long stopNanos = System.nanoTime();
    // Without exactly-once support, a connector's offsets are current only after it has stopped.
    workers.stop(link, ConnectorRole.PICSOU_SOURCE);
    long received = workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE);
    if (lastAtSource > received) {
      workers.say(
          "Entries %d to %d are still in the topic at %s, because the link does not deliver them."
              .formatted(received + 1, lastAtSource, link.from().name()));
    }
    Optional<String> problem = awaitSink(applied, received);
    return problem.isEmpty() && mayHaveEntriesAfter(received, applied)
        ? awaitIdleSink(applied, stopNanos)
        : problem;
  }

  /**
   * Whether a receiver may have acknowledged entries that no offset shows. Without exactly-once
   * support, one that is killed commits none, and with a quorum of one no other needs to have them.
   */
  private boolean mayHaveEntriesAfter(long received, Position applied) throws InterruptedException {
    RegisteredConnector receivers = connectors.get(ConnectorRole.PICSOU_SOURCE);
    if (receivers.isExactlyOnce()) {
      return false;
    }
    // After a crash of all receivers, their offsets may be equal and old. Only a sink that has been
    // running shows that, by being ahead of them.
    if (applied.read() > received
        || (!receivers.isStopped() && !connectors.get(ConnectorRole.ETCD_SINK).runsAllTasks())) {
      return true;
    }
    long current =
        workers.offsets(link, ConnectorRole.PICSOU_SOURCE).stream()
            .filter(offset -> SourceOffsets.sequence(offset) == received)
            .count();
    int replicas = Side.items(receivers.setting("picsou.receiving.replicas")).size();
    // An instance that does not report the stop has lost its worker, even if that has returned.
    RegisteredConnector stopped =
        workers.find(link, link.to()::equals).get(ConnectorRole.PICSOU_SOURCE);
    return (replicas > 1 && current < replicas)
        || (stopped != null && !stopped.isStopped())
        || !workers.lostTasks(link.to(), receivers).isEmpty();
  }

  /**
   * Waits until live tasks have had time to get the partitions of one that was lost before the
   * receivers were stopped, and until the checkpoint stands still. The REST API does not show where
   * partitions end.
   */
  private Optional<String> awaitIdleSink(Position applied, long stopNanos)
      throws InterruptedException {
    String session =
        connectors.get(ConnectorRole.ETCD_SINK).setting("consumer.override.session.timeout.ms");
    long millis = session.matches("\\d{1,9}") ? Long.parseLong(session) : DEFAULT_SESSION_MILLIS;
    Duration quiet = Collections.min(List.of(TAKEOVER, sinkTimeout));
    long rebalanced =
        stopNanos + Math.min(TAKEOVER.plusMillis(millis).toNanos(), sinkTimeout.toNanos());
    workers.say("  waiting for entries that only a lost receiver has written");
    if (TAKEOVER.plusMillis(millis).compareTo(sinkTimeout) > 0) {
      workers.say("The timeout is shorter than the sink's session, so the drain may miss them.");
    }
    if (workers.lostTasks(link.to(), connectors.get(ConnectorRole.ETCD_SINK)).isEmpty()) {
      // The tasks of a worker that has returned empty still appear to run.
      workers.reassign(link, ConnectorRole.ETCD_SINK);
      long joined = System.nanoTime() + Math.min(GROUP_START.toNanos(), sinkTimeout.toNanos());
      rebalanced += Math.max(0, joined - rebalanced);
    }
    long position = -1;
    long deadline = 0;
    while (true) {
      long current = applied.read();
      if (current > position) {
        position = current;
        deadline = System.nanoTime() + quiet.toNanos();
      } else if (System.nanoTime() - deadline >= 0 && System.nanoTime() - rebalanced >= 0) {
        return sinkFailures().stream().findFirst();
      } else {
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  /** Whether the source's topic is known to have entries after a checkpoint. */
  boolean leavesEntriesAfter(long checkpoint) {
    return lastAtSource > checkpoint;
  }

  /** Resumes the receivers that {@link #finish} has stopped. */
  void resumeReceivers() throws InterruptedException {
    if (!isHandingOver) {
      workers.resume(link, ConnectorRole.PICSOU_SOURCE);
    }
  }

  /**
   * Waits until the standby's side has the entry of a revision of the source.
   *
   * @return false if the link has stopped making progress before that
   */
  boolean awaitRevision(long revision, Position applied) throws InterruptedException {
    Map<String, Object> newest =
        workers.offsets(link, ConnectorRole.ETCD_SOURCE).stream()
            .max(Comparator.comparingLong(SourceOffsets::sequence))
            .orElse(Map.of());
    return awaitLink(revision + SourceOffsets.shift(newest, link.baseRevision()), applied);
  }

  private boolean awaitLink(long sequence, Position applied) throws InterruptedException {
    long received = -1;
    long deadline = 0;
    while (received < sequence) {
      long current =
          Math.max(applied.read(), workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE));
      if (current > received) {
        received = current;
        deadline = System.nanoTime() + linkTimeout.toNanos();
      } else if (System.nanoTime() - deadline >= 0) {
        return false;
      } else {
        Thread.sleep(POLL_MILLIS);
      }
    }
    return true;
  }

  private Optional<String> awaitSink(Position applied, long received) throws InterruptedException {
    long position = applied.read();
    long progressNanos = System.nanoTime();
    boolean restarted = false;
    boolean reassigned = false;
    while (position < received) {
      Thread.sleep(POLL_MILLIS);
      long current = applied.read();
      if (current != position) {
        position = current;
        progressNanos = System.nanoTime();
        continue;
      }
      Duration idle = Duration.ofNanos(System.nanoTime() - progressNanos);
      if (idle.compareTo(SINK_IDLE) < 0) {
        continue;
      }
      if (!restarted) {
        // An idle sink rarely checkpoints entries without changes, but a restarted task soon does.
        workers.restart(link, ConnectorRole.ETCD_SINK, /* onlyFailed= */ false);
        restarted = true;
        progressNanos = System.nanoTime();
        continue;
      }
      List<String> failures = sinkFailures();
      if (!failures.isEmpty() || idle.compareTo(sinkTimeout) > 0) {
        return Optional.of(unapplied(received - position, failures));
      }
      if (!reassigned && idle.compareTo(SINK_LOST) > 0) {
        workers.reassign(link, ConnectorRole.ETCD_SINK);
        reassigned = true;
      }
    }
    return Optional.empty();
  }

  private List<String> sinkFailures() throws InterruptedException {
    RegisteredConnector sink = workers.find(link, link.to()::equals).get(ConnectorRole.ETCD_SINK);
    return sink == null ? List.of() : sink.failures();
  }

  private String unapplied(long entries, List<String> failures) {
    return String.format(
        Locale.ROOT,
        "%s has received %,d entries that its sink does not apply. %s",
        link.to().name(),
        entries,
        failures.isEmpty() ? "See picsou status." : String.join(" ", failures));
  }
}
