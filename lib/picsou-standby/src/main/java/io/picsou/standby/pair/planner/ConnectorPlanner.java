package io.picsou.standby.pair.planner;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;
import static io.picsou.standby.pair.planner.Action.Operation.COMMIT_OFFSETS;
import static io.picsou.standby.pair.planner.Action.Operation.READ_OFFSETS;
import static io.picsou.standby.pair.planner.Action.Operation.REQUEST_REPORTS;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Wait;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Chooses the next action for any {@link Goal}. Every sequence of its actions ends with a result.
 */
public final class ConnectorPlanner {
  /** How long Connect's status normally lags behind a change. */
  static final Duration STATUS_DELAY = Duration.ofSeconds(3);

  /** How long restarted tasks are observed, because the old cause may fail them again. */
  static final Duration PROBATION = STATUS_DELAY.multipliedBy(2);

  /** A source task fails 20 s after it has found that its partition does not exist. */
  private static final Duration FIRST_RECORD_TIMEOUT = Duration.ofSeconds(30);

  private final LinkState state;
  private final Journal journal;

  private ConnectorPlanner(LinkState state, Journal journal) {
    this.state = state;
    this.journal = journal;
  }

  /** Returns what to do next. */
  public static Action next(Goal goal, LinkState state, Journal journal) {
    return new ConnectorPlanner(state, journal).plan(goal).orElse(Action.REACHED);
  }

  /**
   * Returns the failures of some connectors, unless their status may be older than a restart.
   *
   * @param restartedAt null if no task was restarted
   */
  public static List<String> failures(
      Collection<RegisteredConnector> connectors, Duration restartedAt, Duration now) {
    return isWithin(STATUS_DELAY, restartedAt, now)
        ? List.of()
        : connectors.stream().flatMap(each -> each.failures().stream()).toList();
  }

  private static boolean isWithin(Duration period, Duration event, Duration now) {
    return event != null && now.minus(event).compareTo(period) < 0;
  }

  private Optional<Action> plan(Goal goal) {
    if (goal instanceof Goal.Restored) {
      return pending(goal, Lifecycle::restore).findFirst();
    } else if (goal instanceof Goal.Listed) {
      return requireAll(goal)
          .map(failure ->
              journal.hasLasted(state.changeTimeout())
                  ? failure
                  : new Wait("the workers to list the connectors"));
    } else if (goal instanceof Goal.Stopped) {
      return pending(goal, Lifecycle::stop).findFirst();
    } else if (goal instanceof Goal.Removed) {
      return pending(goal, Lifecycle::remove).findFirst();
    } else if (goal instanceof Goal.Running running) {
      // The connectors start independently, so the wait for one does not delay the others.
      return pending(goal, each -> each.run(running.settings().get(each.role()), running.move()))
          .min(Comparator.comparing(Wait.class::isInstance));
    } else if (goal instanceof Goal.Healthy healthy) {
      return requireAll(goal).or(() -> awaitHealth(healthy));
    } else if (goal instanceof Goal.Delivered delivered) {
      return requireAll(goal).or(() -> awaitDelivery(delivered));
    }
    return new DrainPlanner((Goal.Drained) goal, state, journal).plan();
  }

  private Stream<Action> pending(Goal goal, Function<Lifecycle, Optional<Action>> work) {
    return goal.roles().stream()
        .flatMap(role -> work.apply(new Lifecycle(role, state, journal)).stream());
  }

  private Optional<Action> requireAll(Goal goal) {
    return goal.roles().stream()
        .filter(role -> !state.connectors().containsKey(role))
        .findFirst()
        .map(Lifecycle::deleted);
  }

  private Optional<Action> awaitHealth(Goal.Healthy goal) {
    List<String> failures =
        failures(state.connectors().values(), goal.restartedAt(), journal.now());
    if (!failures.isEmpty()) {
      return Optional.of(Result.failed(String.join(" ", failures)));
    }
    return Stream.of(READER, RECEIVER)
        .flatMap(source -> awaitFirstRecords(source, goal.after()).stream())
        .min(Comparator.comparing(Wait.class::isInstance))
        .or(() -> awaitAllTasks(goal));
  }

  /** The wait ends when a task that cannot write would have failed. */
  private Optional<Action> awaitFirstRecords(ConnectorRole role, long after) {
    RegisteredConnector source = state.connectors().get(role);
    if (source.maxTasks() == 1 || journal.hasLasted(FIRST_RECORD_TIMEOUT)) {
      return Optional.empty();
    }
    if (!journal.has(READ_OFFSETS, role)) {
      return Optional.of(new Call(READ_OFFSETS, role));
    }
    long writers = state.offsets().get(role).stream().filter(each -> each > after).count();
    if (writers >= source.maxTasks()) {
      return Optional.empty();
    }
    // By default, a new source shows no offset for a minute. It is not restarted if a host is lost,
    // because new tasks would wait for that host's broker.
    if (writers == 0
        && source.runsAllTasks()
        && !source.isExactlyOnce()
        && !state.hasLostWorker()
        && !state.isReadOnly()
        && !journal.has(COMMIT_OFFSETS, role)) {
      return Optional.of(new Call(COMMIT_OFFSETS, role));
    }
    return Optional.of(
        new Lifecycle(role, state, journal)
            .pollOffsets("every replica to write to its partition of the topic"));
  }

  private Optional<Action> awaitAllTasks(Goal.Healthy goal) {
    if (state.connectors().values().stream().allMatch(RegisteredConnector::runsAllTasks)) {
      return isWithin(PROBATION, goal.restartedAt(), journal.now())
          ? Optional.of(new Wait("the status of the restarted tasks"))
          : Optional.empty();
    }
    return Optional.of(
        journal.hasLasted(goal.timeout().plus(FIRST_RECORD_TIMEOUT))
            ? Result.failed(
                "Not all tasks of the link are running after %s s. See picsou status."
                    .formatted(goal.timeout().toSeconds()))
            : new Wait("all tasks of the link to run"));
  }

  private Optional<Action> awaitDelivery(Goal.Delivered goal) {
    if (state.checkpoint() >= goal.sequence()) {
      return Optional.empty();
    }
    boolean canReport = DrainPlanner.canReport(state.connectors().get(WRITER));
    if (!canReport && state.received() >= goal.sequence()) {
      return Optional.empty();
    }
    Duration timeout = canReport ? goal.stallTimeout() : goal.timeout();
    if (journal.isIdleFor(timeout)
        && (canReport ? journal.hasLasted(PROBATION) : journal.has(READ_OFFSETS, RECEIVER))) {
      return Optional.of(
          Result.failed(
              ("The link has delivered no entry for %s s. See picsou status. If a worker has"
                      + " just returned from a crash, picsou connect stop and start give it tasks.")
                  .formatted(timeout.toSeconds())));
    }
    String subject = "the link to deliver an entry";
    if (!canReport) {
      return Optional.of(new Lifecycle(RECEIVER, state, journal).pollOffsets(subject));
    }
    // A sink defers entries without changes until it is asked for a report.
    boolean hasAsked =
        journal.has(REQUEST_REPORTS, WRITER)
            && !journal.after(REQUEST_REPORTS, WRITER).hasLasted(STATUS_DELAY);
    return Optional.of(hasAsked ? new Wait(subject) : new Call(REQUEST_REPORTS, WRITER));
  }
}
