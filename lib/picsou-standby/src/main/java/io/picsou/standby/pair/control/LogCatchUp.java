package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.logs.CatchUpTarget;
import io.picsou.standby.pair.logs.LinkView;
import io.picsou.standby.pair.logs.LogStatus;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.planner.ConnectorPlanner;
import io.picsou.standby.pair.planner.Goal;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Waits until every hop of a started link works, and the copies have caught up with the log. */
public final class LogCatchUp {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Each poll costs every worker a validation, so a backlog is watched less closely. */
  private static final Duration BACKLOG_INTERVAL = Duration.ofSeconds(3);

  /** How long a fault that a task reports must last, because it may heal. */
  private static final Duration FAULT_TIMEOUT = Duration.ofSeconds(7);

  /** Until then, the progress does not mention a hop that does not work yet. */
  private static final Duration NORMAL_START = Duration.ofSeconds(15);

  private final PairSession session;
  private final LogConnectors link;
  private final ProgressOutput out;
  private final CatchUpTarget target = new CatchUpTarget();

  /** When tasks were last restarted, or null. */
  private Duration restartedAt;

  public LogCatchUp(PairSession session, LogConnectors link, ProgressOutput out) {
    this.session = session;
    this.link = link;
    this.out = out;
  }

  /**
   * Returns the status once the goal holds, or throws the cause of a stall.
   *
   * @param hasChanged whether the command has just changed any connector
   */
  public LogStatus await(boolean hasChanged) throws InterruptedException {
    restartedAt = hasChanged ? Time.SYSTEM.now() : null;
    Timer stall = Timer.start(session.timeout());
    Timer fault = Timer.start(FAULT_TIMEOUT);
    try (ProgressOutput.Waiting waiting = out.beginWait()) {
      while (true) {
        LogStatus status = new LogStatus(link.observe());
        if (fallBackOrRefuseFailures(status.view())) {
          stall.reset();
        }
        List<String> problems = status.problems();
        if (target.advance(status)) {
          stall.reset();
        }
        // Only an open sender shows whether it reaches the receivers. One without a record stays
        // closed.
        boolean hasStarted = restartedAt == null || status.haveSendersOpened() || stall.isExpired();
        if (target.isReached(status) && problems.isEmpty() && hasStarted) {
          return status;
        }
        if (status.reportedFaults().isEmpty()) {
          fault.reset();
        }
        if (fault.isExpired() || stall.isExpired()) {
          throw RsmException.fatal(
              "%s%nThe connectors keep running. Fix the cause, and repeat this command. To change %s or %s, first remove the link with picsou connect stop --remove."
                  .formatted(
                      problems.isEmpty()
                          ? "The copy does not catch up. " + status.lag()
                          : String.join(System.lineSeparator(), problems),
                      LogAndCopy.LOG_PATH,
                      LogAndCopy.COPY_PATH));
        }
        waiting.set(subject(status, problems, stall.elapsed()));
        Time.SYSTEM.sleep(
            !target.isKnown() && status.unreadBytes() > 0 ? BACKLOG_INTERVAL : POLL_INTERVAL);
      }
    }
  }

  private static String subject(LogStatus status, List<String> problems, Duration idle) {
    if (problems.isEmpty()) {
      return status.entriesBehind() + status.unreadBytes() > 0
          ? "the copy. " + status.lag()
          : "the tasks to settle";
    }
    return idle.compareTo(NORMAL_START) < 0 ? "the tasks to start" : "the copy. " + problems.get(0);
  }

  /** Returns true if it has withdrawn a default at which tasks have failed. */
  private boolean fallBackOrRefuseFailures(LinkView view) throws InterruptedException {
    Map<ConnectorRole, Map<String, String>> fallbacks =
        session.workers().fallbacks(view.link(), view.connectors());
    if (!fallbacks.isEmpty()) {
      fallbacks.replaceAll((role, settings) -> PairLink.revised(settings));
      session.reconciler(view.link()).require(new Goal.Running(fallbacks, Goal.Move.ALWAYS));
      restartedAt = Time.SYSTEM.now();
      return true;
    }
    List<String> failures =
        ConnectorPlanner.failures(view.connectors().values(), restartedAt, Time.SYSTEM.now());
    if (!failures.isEmpty()) {
      throw RsmException.fatal(
          "%s%nFix that, then repeat this command."
              .formatted(String.join(System.lineSeparator(), failures)));
    }
    return false;
  }
}
