package io.picsou.standby.pair.planner;

import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static io.picsou.standby.pair.planner.Action.Operation.CONFIGURE;
import static io.picsou.standby.pair.planner.Action.Operation.READ_OFFSETS;
import static io.picsou.standby.pair.planner.Action.Operation.REQUEST_REPORTS;
import static io.picsou.standby.pair.planner.Action.Operation.RESTORE;
import static io.picsou.standby.pair.planner.Action.Operation.RESUME;
import static io.picsou.standby.pair.planner.Action.Operation.STOP;

import io.picsou.etcd.replication.drain.DrainResponder;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.etcd.replication.records.DrainReport.State;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Action.Wait;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plans a {@link Goal.Drained}. The drain is verified once every partition has reported its end,
 * and the checkpoint has reached the highest of them. That takes no change of a connector.
 *
 * <p>If that proof does not come, the sink's tasks are replaced once, and the receivers are stopped
 * to commit their offsets. Offsets can show that entries are missing, but never that none is,
 * because a receiver that crashes commits none. Without a proof, the drain fails if entries are
 * known to be missing or the sink is known not to work. Otherwise it is unverified.
 *
 * <p>A task proves that its broker answers by reading its last record again, so an empty partition
 * gives no proof. The tasks are replaced after their session timeout and the group's recovery time,
 * or sooner if waiting cannot help: all have failed, the topic lacks an entry or may not exist, or
 * the standby has new addresses or credentials. After the loss of a broker, tasks can recover
 * minutes before the workers can stop a connector, so a drain may end with a stop still pending.
 */
record DrainPlanner(Goal.Drained goal, LinkState state, Journal journal) {
  /** How long the link may deliver nothing before the rest of the primary's topic is given up. */
  private static final Duration LINK_TIMEOUT = Duration.ofSeconds(20);

  /** Beyond its session timeout, a consumer group may need this long to replace a silent broker. */
  private static final Duration GROUP_RECOVERY = Duration.ofSeconds(20);

  /** The default of Kafka's consumers. */
  private static final long DEFAULT_SESSION_MILLIS = 45_000;

  Optional<Action> plan() {
    return continueRepair()
        .or(() -> require(WRITER))
        .or(() -> require(RECEIVER))
        .or(this::awaitLink)
        .or(this::closeTopic)
        .or(this::conclude)
        .or(() -> state.isReadOnly() ? drainWithoutChanges() : Optional.empty())
        .or(this::boundProgress)
        .or(() -> isBlind() ? drainByOffsets() : drainByReports());
  }

  private Optional<Action> require(ConnectorRole role) {
    if (state.connectors().containsKey(role)) {
      return Optional.empty();
    }
    // A worker may not list a connector yet that this command has registered again.
    boolean isNew =
        journal.has(RESTORE, role)
            && !journal.after(RESTORE, role).hasLasted(state.changeTimeout());
    return Optional.of(
        isNew ? new Wait("the workers to list the " + role) : Lifecycle.deleted(role));
  }

  /** Whether waiting for the missing reports is pointless. */
  private boolean isBlind() {
    return !partitionsIn(State.UNMEASURED).isEmpty() || hasNoReports();
  }

  /** The delay lets entries in flight arrive before the receivers are stopped. */
  private boolean hasNoReports() {
    return !canReport(sink()) && journal.hasLasted(ConnectorPlanner.STATUS_DELAY);
  }

  static boolean canReport(RegisteredConnector sink) {
    return !sink.setting(DrainResponder.SETTING).strip().equalsIgnoreCase("false");
  }

  private Optional<Action> awaitLink() {
    if (journal.has(STOP, RECEIVER)
        || state.received() >= goal.expected()
        || journal.isIdleFor(LINK_TIMEOUT)) {
      return Optional.empty();
    }
    // The checkpoint alone would not do, because a sink defers entries without changes.
    if (unfinished().isEmpty()) {
      return Optional.of(new Call(REQUEST_REPORTS, WRITER));
    }
    String subject = "the link to deliver the entries up to " + goal.expected();
    return Optional.of(isBlind() ? lifecycle(RECEIVER).pollOffsets(subject) : new Wait(subject));
  }

  private Optional<Action> closeTopic() {
    if (!goal.isFinal()) {
      return Optional.empty();
    }
    return lifecycle(RECEIVER)
        .stop()
        .or(() ->
            new Lifecycle(WRITER, state, journal.after(STOP, RECEIVER)).once(REQUEST_REPORTS));
  }

  private Optional<Action> conclude() {
    if (!unfinished().isEmpty() || unapplied() > 0) {
      return Optional.empty();
    }
    List<Integer> empty = partitionsIn(State.EMPTY);
    if (empty.size() == partitions() && !journal.has(READ_OFFSETS, RECEIVER)) {
      // Entries may have expired before the sink applied them.
      return Optional.of(new Call(READ_OFFSETS, RECEIVER));
    }
    return Optional.of(
        empty.isEmpty()
            ? Action.REACHED
            : unverified(
                "the sink has found no record in %s, so it cannot prove that the broker answers"
                    .formatted(names(empty))));
  }

  /** The heartbeats of a primary that is alive would otherwise extend each wait indefinitely. */
  private Optional<Action> boundProgress() {
    return journal.hasLasted(recoveryTimeout().multipliedBy(2))
        ? lifecycle(RECEIVER).stop()
        : Optional.empty();
  }

  /**
   * Nothing is repaired, and the receivers keep running, so a limit of the whole wait replaces
   * their stop.
   */
  private Optional<Action> drainWithoutChanges() {
    Duration limit = unapplied() > 0 || isSilent() ? timeout() : recoveryTimeout();
    boolean isOver =
        journal.isIdleFor(hasFailed() || hasHole() ? ConnectorPlanner.PROBATION : limit)
            || journal.hasLasted(limit.multipliedBy(2));
    return isOver
        ? lifecycle(RECEIVER).once(READ_OFFSETS).or(this::giveUp)
        : Optional.of(waiting());
  }

  private Optional<Action> drainByReports() {
    if (isRepaired()) {
      return awaitRepairedSink().or(this::readOffsets).or(this::giveUp);
    }
    boolean isBroken =
        hasFailed()
            || hasHole()
            || (sink().isStopped() && sink().tasks().isEmpty())
            || (state.reports().isEmpty() && !sink().settings().equals(goal.sinkSettings()));
    return journal.isIdleFor(
            isBroken || mayLackTopic() ? ConnectorPlanner.PROBATION : recoveryTimeout())
        ? repair()
        : Optional.of(waiting());
  }

  private Optional<Action> drainByOffsets() {
    return readOffsets()
        .or(() -> offsetsAgree() ? giveUp() : Optional.empty())
        .or(this::repair)
        .or(this::awaitRepairedSink)
        .or(this::giveUp);
  }

  /** Whether all receivers have stopped at the checkpoint, and there is no sign of a crash. */
  private boolean offsetsAgree() {
    return state
            .offsets()
            .get(RECEIVER)
            .equals(Collections.nCopies(partitions(), state.checkpoint()))
        && state.connectors().get(RECEIVER).isStopped()
        && goal.sinkWasRunning()
        && !state.hasLostWorker();
  }

  private Optional<Action> readOffsets() {
    Lifecycle receivers = lifecycle(RECEIVER);
    return receivers.stop().or(() -> receivers.after(STOP).once(READ_OFFSETS));
  }

  /**
   * A repair that has taken effect is finished even if the proof arrives, or the sink would stay
   * stopped.
   */
  private Optional<Action> continueRepair() {
    return Stream.of(CONFIGURE, STOP, RESUME).anyMatch(each -> journal.has(each, WRITER))
        ? repair()
        : Optional.empty();
  }

  private Optional<Action> repair() {
    return lifecycle(WRITER).run(goal.sinkSettings(), Goal.Move.ALWAYS);
  }

  private boolean isRepaired() {
    return journal.has(RESUME, WRITER);
  }

  /** A result that would refuse the promotion is worth the operator's whole timeout. */
  private Optional<Action> awaitRepairedSink() {
    Duration timeout = unapplied() > 0 || isSilent() ? timeout() : recoveryTimeout();
    return journal
            .after(RESUME, WRITER)
            .isIdleFor(hasFailed() || hasHole() ? ConnectorPlanner.PROBATION : timeout)
        ? Optional.empty()
        : Optional.of(waiting());
  }

  private Optional<Action> giveUp() {
    String cause =
        sink().failures().isEmpty() ? "See picsou status." : String.join(" ", sink().failures());
    if (hasHole() && sink().failures().isEmpty()) {
      cause =
          "Its topic has lost entry %s, which only the primary can supply again."
              .formatted(state.checkpoint() + 1);
    }
    if (unapplied() > 0) {
      return Optional.of(
          Result.failed(
              String.format(
                  Locale.ROOT,
                  "The standby has received %,d entries that its sink does not apply. %s",
                  unapplied(),
                  cause)));
    }
    if (isSilent() || !sink().failures().isEmpty()) {
      return Optional.of(
          Result.failed(
              "The standby may have received entries that its sink does not apply: the sink has not reported the end of %s. %s"
                  .formatted(names(unfinished()), cause)));
    }
    String reason = "the sink has not reported the end of " + names(unfinished());
    if (hasNoReports()) {
      reason += ". That takes " + DrainResponder.SETTING + "=true";
    } else if (isBlind()) {
      reason +=
          ". That takes the JMX metric records-lag of the workers' consumers, so any consumer.metric.reporters must list Kafka's JmxReporter";
    } else if (mayLackTopic()) {
      reason +=
          ". Its topic may not exist yet, because no entry has arrived since the last switch, handover or repair";
    }
    return Optional.of(unverified(reason));
  }

  /** Whether the tasks have read all partitions, and still lack an entry. */
  private boolean hasHole() {
    return unfinished().isEmpty() && unapplied() > 0;
  }

  /** Whether no task has finished a partition, although the plugins can report. */
  private boolean isSilent() {
    return !isBlind() && !mayLackTopic() && unfinished().size() == partitions();
  }

  /**
   * The first entry creates the topic. Until then, running tasks have no partition to report on.
   */
  private boolean mayLackTopic() {
    return goal.isUnused() && state.reports().isEmpty() && sink().runsAllTasks();
  }

  /**
   * The group gives the partitions of a failed task to the others, so one running task is enough.
   */
  private boolean hasFailed() {
    return !sink().failures().isEmpty() && sink().tasks().stream().noneMatch(Task::runs);
  }

  private Wait waiting() {
    if (unapplied() > 0) {
      return new Wait(
          "the sink to apply entries %s to %s".formatted(state.checkpoint() + 1, state.received()));
    }
    return new Wait("the sink to reach the end of " + names(unfinished()));
  }

  /** How long live tasks may need to take over the partitions of a lost one. */
  private Duration recoveryTimeout() {
    String session = sink().setting("consumer.override.session.timeout.ms").strip();
    long millis = session.matches("\\d{1,9}") ? Long.parseLong(session) : DEFAULT_SESSION_MILLIS;
    return Collections.min(List.of(GROUP_RECOVERY.plusMillis(millis), timeout()));
  }

  /** Even a healthy sink needs a few seconds for its reports. */
  private Duration timeout() {
    return Collections.max(List.of(goal.timeout(), ConnectorPlanner.PROBATION));
  }

  private long unapplied() {
    return state.received() - state.checkpoint();
  }

  private List<Integer> unfinished() {
    return partitionsIn(State.READING, State.UNMEASURED);
  }

  private List<Integer> partitionsIn(State... states) {
    return IntStream.range(0, partitions())
        .boxed()
        .filter(each ->
            List.of(states)
                .contains(state.reports().getOrDefault(each, DrainReport.READING).state()))
        .toList();
  }

  private int partitions() {
    return state.connectors().get(RECEIVER).maxTasks();
  }

  private RegisteredConnector sink() {
    return state.connectors().get(WRITER);
  }

  private Lifecycle lifecycle(ConnectorRole role) {
    return new Lifecycle(role, state, journal);
  }

  private static Result unverified(String reason) {
    return new Result(Verdict.UNVERIFIED, reason);
  }

  private static String names(List<Integer> partitions) {
    return partitions.stream()
        .map(String::valueOf)
        .collect(
            Collectors.joining(", ", partitions.size() == 1 ? "partition " : "partitions ", ""));
  }
}
