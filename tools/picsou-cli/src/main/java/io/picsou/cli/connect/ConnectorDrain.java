package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.failover.Replication.Position;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Applies the entries that are still in the topics of a link whose source cluster is lost. The
 * standby's topic must be drained. The source's topic is drained if its workers and the link work.
 * Not thread-safe.
 */
final class ConnectorDrain {
  /** How long the link may make no progress before the source's topic is given up. */
  private static final Duration LINK_TIMEOUT = Duration.ofSeconds(20);

  /** How long the sink may make no progress before it is restarted, which happens once. */
  private static final Duration SINK_IDLE = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 300;

  private final PairSession session;
  private final PairWorkers workers;
  private final ConnectMirror link;
  private final List<PairConnectors> sides;
  private final boolean allowIncomplete;

  /** The last entry in the source's topic; 0 if that is not known. */
  private long lastAtSource;

  /**
   * @param sides the link's connectors at the sides whose workers answer
   */
  ConnectorDrain(
      PairSession session,
      ConnectMirror link,
      List<PairConnectors> sides,
      boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.link = link;
    this.sides = sides;
    this.allowIncomplete = allowIncomplete;
  }

  /** Starts every connector that carries entries from the source's topic to the standby. */
  void begin() throws InterruptedException {
    for (PairConnectors side : sides) {
      try {
        for (Map.Entry<ConnectorRole, JsonNode> each : side.found().entrySet()) {
          if (each.getKey() == ConnectorRole.ETCD_SOURCE) {
            lastAtSource = workers.lastSequence(link, ConnectorRole.ETCD_SOURCE);
          } else {
            ConnectorReplication.start(workers, link, each.getKey(), each.getValue());
          }
        }
      } catch (RsmException e) {
        if (side.side().equals(link.to())) {
          throw e;
        }
        session.say(
            "Cannot drain the topic at %s: %s".formatted(link.from().name(), e.getMessage()));
      }
    }
  }

  /** Waits until the sink has applied all that was received. */
  void finish(Position applied) throws InterruptedException {
    awaitLink(applied);
    // Without exactly-once support, a connector's offsets are current only after it has stopped.
    workers.stop(link, ConnectorRole.PICSOU_SOURCE);
    try {
      long received = workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE);
      awaitSink(applied, received);
      if (lastAtSource > received) {
        session.say(
            "Entries %d to %d are still in the topic at %s, because the link does not deliver them."
                .formatted(received + 1, lastAtSource, link.from().name()));
      }
    } finally {
      // The promotion may still be refused or declined.
      workers.resume(link, ConnectorRole.PICSOU_SOURCE);
    }
  }

  private void awaitLink(Position applied) throws InterruptedException {
    long received = -1;
    long deadline = 0;
    while (received < lastAtSource) {
      long current =
          Math.max(applied.read(), workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE));
      if (current > received) {
        received = current;
        deadline = System.nanoTime() + LINK_TIMEOUT.toNanos();
      } else if (System.nanoTime() - deadline > 0) {
        return;
      } else {
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private void awaitSink(Position applied, long received) throws InterruptedException {
    long position = applied.read();
    long progressNanos = System.nanoTime();
    boolean restarted = false;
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
        workers.restartTasks(link, ConnectorRole.ETCD_SINK);
        restarted = true;
        progressNanos = System.nanoTime();
        continue;
      }
      List<String> failures = sinkFailures();
      if (!failures.isEmpty() || idle.compareTo(session.timeout()) > 0) {
        giveUp(received - position, failures);
        return;
      }
    }
  }

  private List<String> sinkFailures() throws InterruptedException {
    JsonNode sink = workers.find(link, link.to()::equals).get(ConnectorRole.ETCD_SINK);
    return sink == null ? List.of() : PairWorkers.failures(Map.of(ConnectorRole.ETCD_SINK, sink));
  }

  private void giveUp(long entries, List<String> failures) {
    String problem =
        String.format(
            Locale.ROOT,
            "%s has received %,d entries that its sink does not apply. %s",
            link.to().name(),
            entries,
            failures.isEmpty() ? "See picsou status" : String.join(" ", failures));
    if (!allowIncomplete) {
      throw RsmException.fatal(
          "%s%nFix that, or add --allow-incomplete to promote %s without these entries."
              .formatted(problem, link.to().name()));
    }
    session.say(problem);
  }
}
