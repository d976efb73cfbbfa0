package io.picsou.standby.pair.control;

import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RefusedException;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Replication.Position;
import io.picsou.standby.pair.control.LinkRepair.Damage;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.planner.Action.Operation;
import io.picsou.standby.pair.planner.Goal;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.util.List;
import java.util.Map;

/** Changes the connectors through Connect's REST API. Not thread-safe. */
final class RestDeployment implements Deployment {
  private final PairSession session;
  private final PairWorkers workers;
  private final LinkObserver observer;
  private final LinkHealth health;
  private final DamageMonitor damage;
  private boolean isSwitch;

  /** The link that the last plan may resume. */
  private PairLink link;

  /** What that plan changes in it; null if it does not resume it. */
  private LinkUpdate update;

  RestDeployment(PairSession session, LinkObserver observer, LinkHealth health) {
    this.session = session;
    this.workers = session.workers();
    this.observer = observer;
    this.health = health;
    this.damage = health.damage();
  }

  @Override
  public void check(Request request, List<Step> steps) throws InterruptedException {
    isSwitch = request instanceof Request.Switch;
    link = observer.resumedLink();
    update = null;
    if (Deployment.resumesLink(steps)) {
      update = LinkUpdate.plan(workers, link, observer.withMissing(observer.observedLink()));
      update.check(!steps.contains(new Step.Validate(Step.Side.SOURCE)));
    }
  }

  @Override
  public void describe() {
    if (update != null) {
      if (observer.missing() != null) {
        observer.missing().describe();
      }
      update.describe();
    }
  }

  @Override
  public void remove() throws InterruptedException {
    // After a promotion, the fence has disabled the old link, and the next start removes what is
    // left.
    boolean isOptional = session.isLost(observer.link().from());
    if (isOptional) {
      session.limitRequestsTo(ConnectCluster.OPTIONAL_TIMEOUT.multipliedBy(2));
    }
    for (PairConnectors each : observer.registered()) {
      try {
        each.remove(session.reconciler(each.direction()));
      } catch (RsmException e) {
        if (!isOptional) {
          throw e;
        }
        session.say(
            "The old connectors at %s remain until %s becomes the standby: %s"
                .formatted(each.side().name(), observer.link().from().name(), e.getMessage()));
        if (session.isLost(each.side())) {
          session.recordOutage(each.side(), e);
        }
      }
    }
  }

  @Override
  public void create(PairLink created) throws InterruptedException {
    for (ConnectorRole role : PairConnectors.CREATION_ORDER) {
      workers.create(created, role);
    }
  }

  @Override
  public void start(PairLink created, LinkHealth.Origin origin, Position applied)
      throws InterruptedException {
    for (ConnectorRole role : ConnectorRole.values()) {
      workers.change(created, new Call(Operation.RESUME, role));
    }
    health.onStarted(created, origin, applied);
  }

  @Override
  public boolean resume(Position applied) throws InterruptedException {
    workers.chooseLogins(link);
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
    if (!update.wasPlannedFor(observer.withMissing(found))
        || !found.keySet().equals(observer.observedLink().keySet())) {
      return false;
    }
    MissingConnectors missing = observer.missing();
    if (missing != null) {
      if (missing.affectsStandby()) {
        RepairStore.recordNewTopic(session.standby(link), link.id());
      }
      missing.register(session.reconciler(link));
      missing.damage().ifPresent(damage::report);
      found = workers.find(link);
      update = LinkUpdate.plan(workers, link, found);
    }
    applyUpdate(found, session.standby(link, applied, found));
    health.onStarted(
        link, isSwitch ? LinkHealth.Origin.ENDING : LinkHealth.Origin.REPAIRABLE, applied);
    return true;
  }

  private void applyUpdate(Map<ConnectorRole, RegisteredConnector> found, StandbyAccess standby)
      throws InterruptedException {
    Reconciler reconciler = session.reconciler(link);
    // After a planned switch, the checkpoint exists before the sources have any offset.
    if (!session.standby(link).awaitsFirstEntry()) {
      LinkRepair.findLostOffsets(workers, link, found, standby.checkpoint())
          .ifPresent(damage::report);
    }
    Damage known = damage.take().orElse(Damage.NONE);
    if (known != Damage.NONE || update.needsHandover()) {
      repair(found, standby, known);
    } else {
      // A link that only has to deliver its last entries needs no more than a majority of its
      // tasks.
      Goal.Move move = isSwitch ? Goal.Move.IF_HALF_ARE_LOST : Goal.Move.IF_ANY_IS_LOST;
      if (found.values().stream().anyMatch(RegisteredConnector::lacksPartition)) {
        // Brokers may have recreated a deleted topic with one partition. Old offsets then prove
        // nothing.
        health.onNewTopics(standby.checkpoint());
      }
      if (!reconciler.require(update.running(move))) {
        return;
      }
    }
    session.drainRequests().withdraw();
    health.onTasksRestarted();
  }

  /** A link that is only slow must not fail the command because the workers forbid its repair. */
  private void repair(
      Map<ConnectorRole, RegisteredConnector> found, StandbyAccess standby, Damage known)
      throws InterruptedException {
    try {
      health.onNewTopics(
          new LinkRepair(
                  workers,
                  update,
                  session.reconciler(link),
                  standby,
                  session.primary(link),
                  session.repairs(link),
                  session.timeout())
              .run(found, known));
    } catch (RsmException e) {
      if (known != Damage.SUSPECTED
          || e instanceof RefusedException
          || LinkUpdate.hasUnfinishedHandover(link, workers.find(link))) {
        throw e;
      }
      session.say("warning: The link was not repaired: " + e.getMessage());
    }
  }
}
