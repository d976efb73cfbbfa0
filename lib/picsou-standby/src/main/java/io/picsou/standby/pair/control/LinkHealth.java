package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.Replication.Position;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.ConnectorPlanner;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Watches a started link while the command waits for the standby. Not thread-safe. */
final class LinkHealth {
  /** How the link was started. */
  enum Origin {
    NEW_COPY,
    /** It is new, and continues a complete copy. */
    CONTINUED,
    /** It delivers the last writes before a switch. Clients wait, so it is not repaired. */
    ENDING,
    /** It has run before, so Kafka may have lost its entries. */
    REPAIRABLE
  }

  /**
   * After a deployment, the workers report the failures of the former tasks until they have
   * replaced them.
   */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

  private final PairSession session;
  private final PairWorkers workers;
  private final DamageMonitor damage;

  /** These three are null until the link is started. */
  private PairLink link;

  private Origin origin;
  private Position applied;

  /** When tasks were last restarted, or null. */
  private Duration restartedAt;

  private long handedOverAfter;
  private Duration waitedForRecovery = Duration.ZERO;

  LinkHealth(PairSession session) {
    this.session = session;
    this.workers = session.workers();
    this.damage = new DamageMonitor(session.timeout(), Time.SYSTEM);
  }

  DamageMonitor damage() {
    return damage;
  }

  void onStarted(PairLink started, Origin how, Position position) {
    link = started;
    origin = how;
    applied = position;
  }

  void onTasksRestarted() {
    restartedAt = Time.SYSTEM.now();
  }

  /**
   * Records that the link may have got new topics after an entry. Every replica must write to them.
   */
  void onNewTopics(long after) {
    handedOverAfter = after;
  }

  /** See {@link Replication#checkRunning}. */
  boolean checkRunning() throws InterruptedException {
    if (link != null) {
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      if (!fallBackOrRefuseFailures(found) && origin == Origin.REPAIRABLE) {
        damage.checkProgress(session.standby(link).checkpointWrittenAt(), found.values());
      }
    }
    return link != null;
  }

  /** See {@link Replication#requireRunning}. */
  void requireRunning() throws InterruptedException {
    Reconciler reconciler = session.reconciler(link);
    Result result =
        reconciler.run(new Goal.Healthy(handedOverAfter, restartedAt, session.timeout()), null);
    // A new copy has crossed the link. Otherwise the keys may be equal because the source is idle.
    // The probe comes this late so that no task with former settings can deliver it.
    boolean probes = result.verdict() == Verdict.REACHED && origin != Origin.NEW_COPY;
    if (probes) {
      long sequence =
          SourceOffsets.sequenceOf(
              session.primary(link).probe(),
              workers.offsets(link, ConnectorRole.READER),
              link.baseRevision());
      result =
          reconciler.run(
              new Goal.Delivered(
                  sequence,
                  session.timeout(),
                  origin == Origin.REPAIRABLE ? damage.stallTimeout() : session.timeout()),
              session.standby(link, applied, workers.find(link)));
      session.drainRequests().withdraw();
    }
    if (result.verdict() != Verdict.FAILED) {
      return;
    }
    if (fallBackOrRefuseFailures(workers.find(link))) {
      requireRunning();
      return;
    }
    if (probes && origin == Origin.REPAIRABLE) {
      damage.onStall();
    }
    throw RsmException.fatal(result.reason());
  }

  /**
   * Returns true if failed tasks were restarted, as after the withdrawal of a default at which they
   * have failed.
   */
  private boolean fallBackOrRefuseFailures(Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    if (link.pair().isDeclared()) {
      return origin != Origin.ENDING && awaitRecovery(found);
    }
    Map<ConnectorRole, Map<String, String>> fallbacks = workers.fallbacks(link, found);
    if (!fallbacks.isEmpty()) {
      session.reconciler(link).require(new Goal.Running(fallbacks, Goal.Move.ALWAYS));
      restartedAt = Time.SYSTEM.now();
      damage.onRestart();
      return true;
    }
    List<String> failures =
        ConnectorPlanner.failures(found.values(), restartedAt, Time.SYSTEM.now());
    if (failures.isEmpty()) {
      return false;
    }
    if (origin == Origin.REPAIRABLE) {
      damage.checkFailures(link, found);
    }
    throw RsmException.fatal(
        "%s%nFix that, then repeat this command. If %s has the data to keep, you can also %s"
            .formatted(
                String.join(System.lineSeparator(), failures),
                link.from().name(),
                LinkUpdate.newCopy(link)));
  }

  /**
   * Gives the owner of declared connectors time to restart failed tasks. Returns true if it has.
   */
  private boolean awaitRecovery(Map<ConnectorRole, RegisteredConnector> first)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> found = first;
    boolean hasWaited = false;
    while (true) {
      List<String> failures =
          found.values().stream().flatMap(each -> each.failures().stream()).toList();
      if (failures.isEmpty()) {
        return hasWaited;
      }
      if (waitedForRecovery.compareTo(RECOVERY_TIMEOUT) >= 0) {
        throw RsmException.fatal(
            String.join(System.lineSeparator(), failures) + System.lineSeparator() + remedy(found));
      }
      Time.SYSTEM.sleep(Duration.ofSeconds(1));
      waitedForRecovery = waitedForRecovery.plusSeconds(1);
      hasWaited = true;
      onTasksRestarted();
      damage.onRestart();
      found = workers.find(link);
    }
  }

  private String remedy(Map<ConnectorRole, RegisteredConnector> found) {
    if (!workers.fallbacks(link, found).isEmpty()) {
      return "Run picsou connect start, which writes the files without that default.";
    }
    return "Fix that, restart the failed tasks, and repeat this command. If Kafka has lost a topic, and %s has the data to keep, %s"
        .formatted(link.from().name(), LinkUpdate.newCopy(link));
  }
}
