package io.picsou.standby.pair.control;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.ReverseLog;
import io.picsou.standby.pair.check.MemberCheck;
import io.picsou.standby.pair.check.StandbyCheck;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Request;
import io.picsou.standby.planner.Step;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the connector steps of a plan. It begins the logs itself, and delegates the rest. Not
 * thread-safe.
 */
final class ConnectorReplication implements Replication {
  private final PairSession session;
  private final PairWorkers workers;
  private final PairLink wanted;
  private final LinkObserver observer;
  private final LinkHealth health;
  private final Deployment deployment;
  private final PromotionDrain drain;

  /** The link that the current plan has created, or null. */
  private PairLink created;

  /** Whether that link is for a standby that was complete already. */
  private boolean continuesCopy;

  /** The link whose log a planned switch begins, or null. */
  private PairLink reverse;

  /**
   * Whether somebody else has to register that link. Their connectors could not continue a log that
   * the switch has begun.
   */
  private boolean isReadOnly;

  /**
   * @param wanted the link to create if a new copy is needed
   * @param allowIncomplete whether a promotion may leave received entries unapplied
   */
  ConnectorReplication(PairSession session, PairLink wanted, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.wanted = wanted;
    this.observer = new LinkObserver(session, wanted, allowIncomplete);
    this.health = new LinkHealth(session);
    this.deployment =
        wanted.pair().isDeclared()
            ? new FileDeployment(session, observer, health)
            : new RestDeployment(session, observer, health);
    this.drain = new PromotionDrain(session, observer, allowIncomplete);
  }

  @Override
  public Connectors skipObservation(ClusterState target) {
    return observer.skipObservation(target);
  }

  @Override
  public Connectors observe(Step.Side reader, ClusterState source, ClusterState target)
      throws InterruptedException {
    return observer.observe(reader, source, target, drain.received());
  }

  @Override
  public void checkPlan(Request request, List<Step> steps) throws InterruptedException {
    created = null;
    if (request instanceof Request.Replicate) {
      Optional<String> leak = new StandbyCheck(wanted, session::etcd).exposure();
      if (leak.isPresent()) {
        throw RsmException.fatal(
            "Replication from %s was not started: %s".formatted(wanted, leak.get()));
      }
    }
    if (steps.isEmpty()) {
      return;
    }
    if (request instanceof Request.Switch) {
      // The name depends on the old primary's side, for which clients must not wait later.
      reverse =
          session
              .logNames()
              .forReversal(wanted.reversed(), /* asksWorkers= */ !observer.isFenced());
    }
    boolean overwrites =
        request instanceof Request.Replicate replicate
            && (replicate.trigger() == Request.Trigger.NEW_COPY
                || (replicate.discardedEpoch() != 0
                    && steps.contains(new Step.CreateConnectors())));
    if (!overwrites) {
      checkPairFile(request, steps);
    }
    if (request instanceof Request.PromoteLost
        && !request.skipsDrain()
        && steps.stream().anyMatch(Step.Fence.class::isInstance)
        && !steps.contains(new Step.Drain())) {
      drain.warnIfSkipped();
    }
    deployment.check(request, steps);
  }

  /** Fails if the pair file names other keys or other clusters than the link has. */
  private void checkPairFile(Request request, List<Step> steps) throws InterruptedException {
    if (!observer.link().id().isEmpty() || !(request instanceof Request.Replicate)) {
      refuseOtherKeys(request instanceof Request.PromoteLost);
    }
    if (!steps.contains(new Step.ResumeConnectors())) {
      return;
    }
    // An address of another cluster can also make the planner choose a new copy.
    for (PairConnectors each : observer.registered()) {
      if (each.direction().from().equals(wanted.from()) && !each.etcdEndpoints().isEmpty()) {
        MemberCheck.run(each.side(), each.etcdEndpoints());
      }
    }
  }

  /**
   * Fails if the pair file selects other keys than the standby has got from its link.
   *
   * @param sourceIsLost whether the source is lost. A part of those keys is then acceptable
   */
  private void refuseOtherKeys(boolean sourceIsLost) {
    RoleRecord targetRecord = observer.targetRecord();
    if (targetRecord == null
        || targetRecord.role() != RoleRecord.Role.STANDBY
        || targetRecord.upstream().link().isEmpty()) {
      return;
    }
    Scope copied = targetRecord.scope();
    if (!copied.contains(wanted.keys()) || (!sourceIsLost && !copied.isSameAs(wanted.keys()))) {
      String reason =
          "%s is a standby for %s, but %s and %s now select %s."
              .formatted(
                  wanted.to().name(),
                  copied,
                  EtcdConfig.INCLUDE,
                  EtcdConfig.EXCLUDE,
                  wanted.keys());
      // A new copy from a lost side would overwrite the only data that is left.
      throw sourceIsLost
          ? RsmException.fatal(
              "%s Nothing was changed. Undo that change in %s, and repeat this command."
                  .formatted(reason, wanted.pair().file()))
          : LinkUpdate.refusal(wanted, reason);
    }
  }

  @Override
  public void describeChanges() throws InterruptedException {
    deployment.describe();
  }

  @Override
  public void onLocked(Lock lock) {
    workers.guardWith(lock);
  }

  @Override
  public void validate(Step.Side reader) throws InterruptedException {
    PairLink direction = reader == Step.Side.SOURCE ? wanted : wanted.reversed();
    session.requireTwoClusters();
    boolean writesAlready = reader == Step.Side.SOURCE && !observer.link().id().isEmpty();
    List<String> others = writesAlready ? List.of() : session.rivalSinks(direction);
    if (!others.isEmpty()) {
      throw RsmException.fatal(
          "Another connector writes to etcd of %s: %s. Delete the connectors of its link first."
              .formatted(direction.to().name(), String.join(", ", others)));
    }
    workers.refuseTakenResources(direction);
    workers.validate(direction);
    if (reader == Step.Side.TARGET) {
      Optional<String> leak;
      try {
        leak = new StandbyCheck(direction, session::etcd).exposure();
      } catch (RsmException e) {
        leak = Optional.of(e.getMessage()); // Even a proven leak would not prevent the switch.
      }
      leak.ifPresent(
          text -> session.say("warning: The switch will not reverse replication: " + text));
    }
    if (reader == Step.Side.TARGET
        && session.mayChange()
        && !wanted.pair().isDeclared()
        && !isReadOnly
        && workers.forbidsRegistering(direction)) {
      isReadOnly = true;
      session.say(
          "warning: The workers refuse changes, so this command cannot make %s a standby after the switch. For declared connectors, set %s."
              .formatted(wanted.from().name(), PairSide.MANIFEST_DIRECTORY));
    }
  }

  @Override
  public void removeConnectors() throws InterruptedException {
    session.logNames().reserve();
    deployment.remove();
  }

  @Override
  public Link createConnectors() throws InterruptedException {
    // The limits of a topic are known only if a worker creates it with these settings.
    boolean knowsLimits = true;
    for (ConnectorRole role : List.of(ConnectorRole.READER, ConnectorRole.RECEIVER)) {
      knowsLimits &=
          !wanted.hasNamedTopic(role)
              && workers
                  .forNewTopic(wanted, role)
                  .keySet()
                  .containsAll(
                      List.of(PairLink.REQUEST_SIZE, "topic.creation.default.max.message.bytes"));
    }
    continuesCopy = false;
    return register(session.primary(wanted).beginLog(knowsLimits ? wanted.largestRecord() : 0));
  }

  @Override
  public Link createConnectorsAfter(long baseRevision) throws InterruptedException {
    continuesCopy = true;
    return register(baseRevision);
  }

  private Link register(long baseRevision) throws InterruptedException {
    created =
        PairLink.withNewId(wanted.pair(), wanted.from(), wanted.to(), false)
            .startingAfter(baseRevision);
    if (!continuesCopy) {
      RepairStore.recordNewTopic(session.standby(wanted), created.id());
    }
    deployment.create(created);
    return new Link(created.id(), created.baseRevision());
  }

  @Override
  public Optional<ReverseLog> reverseLog() throws InterruptedException {
    Optional<ReverseLog> log = reverse == null || isReadOnly ? Optional.empty() : logOf(reverse);
    if (log.isPresent()) {
      session.logNames().confirm();
    }
    return log;
  }

  @Override
  public Optional<Replication.Continuation> continuation(long promotedAt)
      throws InterruptedException {
    Optional<ReverseLog> log = logOf(wanted);
    return log.isEmpty()
        ? Optional.empty()
        : log.get().find(session.etcd(wanted.from()), promotedAt);
  }

  /** The result is empty if only the workers can resolve the settings of the log. */
  private Optional<ReverseLog> logOf(PairLink direction) throws InterruptedException {
    ConnectorRole role = ConnectorRole.READER;
    String onRestore =
        direction.type(role).effectiveValue(direction.settings(role), EtcdConfig.ON_RESTORE);
    String leases =
        direction.type(role).effectiveValue(direction.settings(role), EtcdConfig.LEASES);
    if (onRestore.contains("${") || leases.contains("${")) {
      return Optional.empty();
    }
    return Optional.of(
        new ReverseLog(
            session.site(direction, direction.to()),
            direction.name(role),
            onRestore.equals("fail"),
            !leases.equals("false"),
            session.logNames().wasFree()));
  }

  @Override
  public List<RequestOp> resetCheckpointOperations(long savedRevision) throws InterruptedException {
    return session.standby(wanted).resetSinkOperations(created.id(), savedRevision);
  }

  @Override
  public boolean resumeConnectors(Position applied) throws InterruptedException {
    if (created == null) {
      return deployment.resume(applied);
    }
    deployment.start(
        created, continuesCopy ? LinkHealth.Origin.CONTINUED : LinkHealth.Origin.NEW_COPY, applied);
    return true;
  }

  @Override
  public void awaitDeployment() throws InterruptedException {
    deployment.await();
  }

  @Override
  public Set<String> formerLogs() throws InterruptedException {
    return session.logNames().former(wanted);
  }

  @Override
  public boolean checkRunning() throws InterruptedException {
    return health.checkRunning();
  }

  @Override
  public void requireRunning() throws InterruptedException {
    health.requireRunning();
  }

  @Override
  public boolean beginDrain() throws InterruptedException {
    return drain.begin();
  }

  @Override
  public boolean finishDrain(Position applied) throws InterruptedException {
    return drain.finish(applied);
  }
}
