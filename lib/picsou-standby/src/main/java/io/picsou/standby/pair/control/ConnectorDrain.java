package io.picsou.standby.pair.control;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static io.picsou.standby.pair.planner.Action.Operation.RESUME;

import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Applies the entries that are still in the topics of a link, before a promotion without the
 * primary. The standby's topic must be drained. The primary's topic is drained if its workers and
 * the link work.
 *
 * @param found the link's connectors at the sides whose workers answer
 * @param timeout the longest time to wait without progress
 */
record ConnectorDrain(
    PairWorkers workers,
    Reconciler reconciler,
    PairLink link,
    Map<ConnectorRole, RegisteredConnector> found,
    Duration timeout) {
  ConnectorDrain {
    reconciler = reconciler.forPromotion();
  }

  private interface Work {
    void run() throws InterruptedException;
  }

  /**
   * Starts the connectors that carry entries to the standby, unless they work.
   *
   * @return whether entries may arrive because of that, or from the primary's workers
   */
  boolean begin() throws InterruptedException {
    if (LinkUpdate.hasUnfinishedHandover(link, found)) {
      return false;
    }
    Map<ConnectorRole, RegisteredConnector> atStandby = workers.observe(link, link.to());
    boolean isDeclared = link.pair().isDeclared();
    boolean startsSink = !isDeclared && runningTasks(atStandby.get(WRITER)) == 0;
    if (startsSink) {
      attempt(
          "Cannot start the sink",
          () -> reconciler.require(Goal.Running.of(WRITER, sinkSettings())));
    }
    if (!found.containsKey(SENDER)) {
      workers.say(
          "Any writes that are still in Kafka at %s are left behind, because no connector there can be asked to send them."
              .formatted(link.from().name()));
      return startsSink;
    }
    if (isDeclared) {
      if (runningTasks(found.get(SENDER)) == 0 || runningTasks(atStandby.get(RECEIVER)) == 0) {
        workers.say(
            "warning: The topic at %s is not drained, because its senders or receivers do not run."
                .formatted(link.from().name()));
      }
      return true;
    }
    attempt(
        "Cannot drain the topic at " + link.from().name(),
        () -> {
          if (2 * runningTasks(atStandby.get(RECEIVER)) <= found.get(RECEIVER).maxTasks()) {
            start(RECEIVER);
          }
          start(SENDER);
        });
    return true;
  }

  /**
   * Returns the last entry in the primary's topic, or 0 if that is unknown. It stops the etcd
   * source for a moment, which commits its offsets. Any earlier, that would hide that clients still
   * write.
   */
  long findEndOfSourceTopic() throws InterruptedException {
    if (!found.containsKey(READER) || LinkUpdate.hasUnfinishedHandover(link, found)) {
      return 0;
    }
    boolean stops = !link.pair().isDeclared() && runningTasks(found.get(READER)) > 0;
    try {
      if (stops) {
        reconciler.require(new Goal.Stopped(List.of(READER)));
      }
      return workers.lastSequence(link, READER);
    } catch (RsmException e) {
      workers.say(
          "warning: The drain of the topic at %s is unverified: %s"
              .formatted(link.from().name(), e.getMessage()));
      return 0;
    } finally {
      if (stops) {
        resume(READER);
      }
    }
  }

  /**
   * Waits until the sink has applied all that the standby's side has received.
   *
   * @param lastAtSource the last entry that the primary's topic is known to have, or 0
   */
  Result finish(StandbyAccess standby, long lastAtSource) throws InterruptedException {
    if (LinkUpdate.hasUnfinishedHandover(link, found)) {
      return new Result(
          Verdict.UNVERIFIED,
          "an interrupted handover has drained the topics, and its connectors must stay stopped");
    }
    try {
      // Earlier reports do not cover what has arrived since.
      standby.requestReports();
      Result result =
          reconciler.run(
              new Goal.Drained(
                  sinkSettings(),
                  found.get(WRITER).runsAllTasks(),
                  lastAtSource,
                  /* isFinal= */ false,
                  standby.hasUnusedTopic(),
                  timeout),
              standby);
      if (lastAtSource > reconciler.received()) {
        workers.say(
            "Entries %s to %s are still in the topic at %s, because the link does not deliver them."
                .formatted(reconciler.received() + 1, lastAtSource, link.from().name()));
      }
      return result;
    } catch (RsmException e) {
      return Result.failed(
          "Cannot drain the topic at %s: %s".formatted(link.to().name(), e.getMessage()));
    } finally {
      for (ConnectorRole role : link.rolesAt(link.to())) {
        if (reconciler.mayHaveLeftStopped(role)) {
          resume(role);
        }
      }
    }
  }

  /** Of the pair file, the sink gets only the standby's members and login. */
  private Map<String, String> sinkSettings() throws InterruptedException {
    RegisteredConnector sink = found.get(WRITER);
    Map<String, String> wanted =
        sink.settingsWith(link.settings(WRITER), PairSide::isEtcdConnection);
    if (link.pair().isDeclared() || wanted.equals(sink.settings())) {
      return sink.settings();
    }
    String problem;
    try {
      problem =
          String.join(
              " ", workers.at(link.to()).validate(sink.name(), wanted).orElse(Map.of()).values());
    } catch (RsmException e) {
      problem = e.getMessage();
    }
    if (problem.isEmpty()) {
      return wanted;
    }
    // The old settings may still work. If they do not, the drain reports it.
    workers.say("The sink keeps its settings: " + problem);
    return sink.settings();
  }

  private void start(ConnectorRole role) throws InterruptedException {
    reconciler.require(Goal.Running.of(role, found.get(role).settings()));
  }

  /** The link must continue, because the promotion may still be refused or declined. */
  private void resume(ConnectorRole role) throws InterruptedException {
    attempt(
        link.name(role) + " may stay stopped until the next picsou connect start",
        () -> workers.change(link, new Call(RESUME, role)));
  }

  private void attempt(String failure, Work work) throws InterruptedException {
    try {
      work.run();
    } catch (RsmException e) {
      workers.say(failure + ": " + e.getMessage());
    }
  }

  private static long runningTasks(RegisteredConnector connector) {
    return connector == null ? 0 : connector.tasks().stream().filter(Task::runs).count();
  }
}
