package io.picsou.standby.pair.control;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.rsm.RsmException;
import io.picsou.standby.pair.model.Background;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.planner.Action;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Result;
import io.picsou.standby.pair.planner.Action.Verdict;
import io.picsou.standby.pair.planner.Action.Wait;
import io.picsou.standby.pair.planner.ConnectorPlanner;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.planner.Journal;
import io.picsou.standby.pair.planner.LinkState;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The loop that brings the connectors of a link to a goal: it observes them, asks the {@link
 * ConnectorPlanner}, and carries out its action. Not thread-safe.
 */
public final class Reconciler {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration QUEUED_STOP_DELAY = Duration.ofSeconds(3);

  private final PairWorkers workers;
  private final PairLink link;
  private final ProgressOutput out;
  private final Time time;
  private final boolean abandonsStops;

  /** The following describe the last goal, also after an exception. */
  private final Map<ConnectorRole, List<Long>> offsets = new EnumMap<>(ConnectorRole.class);

  private final List<Call> changes = new ArrayList<>();
  private long received;

  Reconciler(PairWorkers workers, PairLink link, ProgressOutput out, Time time) {
    this(workers, link, out, time, /* abandonsStops= */ false);
  }

  private Reconciler(
      PairWorkers workers, PairLink link, ProgressOutput out, Time time, boolean abandonsStops) {
    this.workers = workers;
    this.link = link;
    this.out = out;
    this.time = time;
    this.abandonsStops = abandonsStops;
  }

  /**
   * Returns a reconciler that abandons an unanswered stop once its goal holds without it. After the
   * loss of a broker, tasks can recover minutes before the workers can write to their config topic.
   * Only a promotion may do that, because the stop can still take effect later.
   */
  Reconciler forPromotion() {
    return new Reconciler(workers, link, out, time, /* abandonsStops= */ true);
  }

  /**
   * Reaches a goal that does not depend on the standby's etcd cluster, or throws.
   *
   * @return whether that has taken any change
   */
  boolean require(Goal goal) throws InterruptedException {
    Result result = run(goal, null);
    if (result.verdict() == Verdict.FAILED) {
      throw RsmException.fatal(result.reason());
    }
    return !changes.isEmpty();
  }

  /**
   * Works on a goal until the planner ends it.
   *
   * @param standby null unless the goal is a delivery or a drain
   */
  Result run(Goal goal, StandbyAccess standby) throws InterruptedException {
    offsets.clear();
    changes.clear();
    LinkState state = observe(goal, standby);
    received = state.received();
    Journal journal = Journal.begin(state, time.now());
    try (ProgressOutput.Waiting waiting = out.beginWait()) {
      while (true) {
        Action action = ConnectorPlanner.next(goal, state, journal);
        if (action instanceof Call call
            && abandonsStops
            && call.operation() == Action.Operation.STOP) {
          if (!stopUnlessReached(call, goal, standby)) {
            return Action.REACHED;
          }
          journal = journal.with(call, false, time.now());
        } else if (action instanceof Call call) {
          journal = journal.with(call, send(call, standby), time.now());
        } else if (action instanceof Wait wait) {
          waiting.set(wait.subject());
          for (PairSide side : sidesOf(goal)) {
            workers.at(side).contactAgain();
          }
          time.sleep(POLL_INTERVAL);
        } else {
          return (Result) action;
        }
        long checkpoint = state.checkpoint();
        state = observe(goal, standby);
        journal =
            journal.at(time.now(), state.checkpoint() > checkpoint || state.received() > received);
        received = Math.max(received, state.received());
      }
    }
  }

  /** Returns false if it has abandoned the request. */
  private boolean stopUnlessReached(Call stop, Goal goal, StandbyAccess standby)
      throws InterruptedException {
    changes.add(stop);
    Timer overdue = time.timer(ConnectCluster.OPTIONAL_TIMEOUT);
    Background<Call> request =
        new Background<>(() -> {
          workers.change(link, stop);
          return stop;
        });
    try {
      while (request.poll(POLL_INTERVAL).isEmpty()) {
        if (overdue.isExpired() && keepsHolding(goal, standby) && !request.isDone()) {
          // A request to resume would hang as well, or overtake this one.
          changes.remove(changes.size() - 1);
          out.say(
              ("warning: The workers have not confirmed the stop of %s, which is no longer needed."
                      + " It may still take effect, so run picsou connect start if %s is not promoted.")
                  .formatted(link.name(stop.role()), link.to().name()));
          return false;
        }
      }
      return true;
    } finally {
      request.cancel();
    }
  }

  /** A stop that has waited for a rebalance takes effect just after the tasks have returned. */
  private boolean keepsHolding(Goal goal, StandbyAccess standby) throws InterruptedException {
    if (!holds(goal, standby)) {
      return false;
    }
    time.sleep(QUEUED_STOP_DELAY);
    return holds(goal, standby);
  }

  /** Whether a command that began now would have nothing to do. */
  private boolean holds(Goal goal, StandbyAccess standby) throws InterruptedException {
    LinkState state = observe(goal, standby);
    received = Math.max(received, state.received());
    return ConnectorPlanner.next(goal, state, Journal.begin(state, time.now()))
        .equals(Action.REACHED);
  }

  /** Whether the last goal has ended after a stop. That may take effect even if it has failed. */
  boolean mayHaveLeftStopped(ConnectorRole role) {
    return changes.lastIndexOf(new Call(Action.Operation.STOP, role))
        > changes.lastIndexOf(new Call(Action.Operation.RESUME, role));
  }

  /** Returns the last entry that was seen at the standby's side during the last goal. */
  long received() {
    return received;
  }

  private LinkState observe(Goal goal, StandbyAccess standby) throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> connectors = new EnumMap<>(ConnectorRole.class);
    Map<ConnectorRole, RegisteredConnector> backups = new EnumMap<>(ConnectorRole.class);
    boolean hasLostWorker = false;
    Duration changeTimeout = Duration.ZERO;
    for (PairSide side : sidesOf(goal)) {
      ConnectCluster cluster = workers.at(side);
      Map<String, RegisteredConnector> all = cluster.connectors();
      Set<WorkerAddress> lost = cluster.unreachable().keySet();
      hasLostWorker |= !lost.isEmpty();
      changeTimeout = Collections.max(List.of(changeTimeout, cluster.retryTimeout()));
      for (ConnectorRole role : link.rolesAt(side)) {
        Optional.ofNullable(all.get(link.name(role)))
            .ifPresent(found -> connectors.put(role, found.withLostWorkers(lost)));
        Optional.ofNullable(all.get(PairWorkers.backupName(link, role)))
            .ifPresent(found -> backups.put(role, found));
      }
    }
    Map<Integer, DrainReport> reports = goal instanceof Goal.Drained ? standby.reports() : Map.of();
    long checkpoint = standby == null ? 0 : standby.checkpoint();
    return new LinkState(
        connectors,
        backups,
        Map.copyOf(offsets),
        checkpoint,
        reports,
        hasLostWorker,
        changeTimeout,
        link.pair().isDeclared());
  }

  private List<PairSide> sidesOf(Goal goal) {
    return goal.roles().stream().map(link::sideOf).distinct().toList();
  }

  /** Returns the answer to a check, and false for any other call. */
  private boolean send(Call call, StandbyAccess standby) throws InterruptedException {
    ConnectorRole role = call.role();
    switch (call.operation()) {
      case CHECK_ORPHANED -> {
        return workers.at(link.sideOf(role)).isOrphaned(link.name(role));
      }
      case REQUEST_REPORTS -> standby.requestReports();
      case READ_OFFSETS ->
          offsets.put(
              role, workers.offsets(link, role).stream().map(SourceOffsets::sequence).toList());
      default -> {
        changes.add(call);
        workers.change(link, call);
      }
    }
    return false;
  }
}
