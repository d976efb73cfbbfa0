package io.picsou.pair.internal.control;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.pair.internal.check.MemberCheck;
import io.picsou.pair.internal.control.LinkRepair.Damage;
import io.picsou.pair.internal.model.ConnectCluster;
import io.picsou.pair.internal.model.ConnectorRole;
import io.picsou.pair.internal.model.PairLink;
import io.picsou.pair.internal.planner.Action.Call;
import io.picsou.pair.internal.planner.Action.Operation;
import io.picsou.pair.internal.planner.Action.Result;
import io.picsou.pair.internal.planner.Action.Verdict;
import io.picsou.pair.internal.planner.ConnectorPlanner;
import io.picsou.pair.internal.planner.Goal;
import io.picsou.pair.internal.progress.Time;
import io.picsou.pair.internal.rest.RegisteredConnector;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.failover.LogSource;
import io.picsou.rsm.etcd.internal.failover.RefusedException;
import io.picsou.rsm.etcd.internal.failover.RepairNeededException;
import io.picsou.rsm.etcd.internal.failover.RepairStore;
import io.picsou.rsm.etcd.internal.failover.Replication;
import io.picsou.rsm.etcd.internal.failover.ReverseLog;
import io.picsou.rsm.etcd.internal.failover.Site;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Connectors;
import io.picsou.rsm.etcd.internal.planner.Connectors.Presence;
import io.picsou.rsm.etcd.internal.planner.Planner;
import io.picsou.rsm.etcd.internal.planner.Request;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.records.LinkId;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the connector steps of a plan at the workers of both sides. Not thread-safe. */
final class ConnectorReplication implements Replication {

  private final PairSession session;
  private final PairWorkers workers;
  private final PairLink wanted;
  private final boolean allowIncomplete;
  private final DamageMonitor damage;

  /** The pair's own connectors at the last observation, for both directions. */
  private final List<PairConnectors> registered = new ArrayList<>();

  /** The link in the direction of the request: the registered one, or the wanted one. */
  private PairLink link;

  private boolean isSwitch;

  /** Whether the last observation has found a fence, so that the workers were not asked. */
  private boolean isFenced;

  private boolean resumed;

  /** When this command last restarted tasks, or null. */
  private Duration restartedAt;

  /** This is null until a drain begins. */
  private ConnectorDrain drain;

  /** Whether the drain runs during the quiet period instead of after it. */
  private boolean expectsQuiet;

  /** Whether the operator has been told how complete the drain is. */
  private boolean hasReportedDrain;

  /**
   * The offsets of the lost side's source at the last observation. They are null once its workers
   * have failed to report them.
   */
  private List<Map<String, Object>> lostOffsets = List.of();

  /** The role record of the target at the last observation, or null. */
  private RoleRecord targetRecord;

  /** What the last plan changes in the registered link; null if it does not resume that link. */
  private LinkUpdate update;

  /**
   * What the link of the standby's checkpoint lacked at the last observation; null unless that can
   * be restored.
   */
  private MissingConnectors missing;

  /**
   * The entry after which the link may have got new topics, to which every replica must write;
   * otherwise 0.
   */
  private long handedOverAfter;

  private Position applied;

  /** The link whose log a planned switch begins, or null. */
  private PairLink reverse;

  /** Whether this command has created a link for a standby that was complete already. */
  private boolean continuesCopy;

  /**
   * @param wanted the link to create if a new copy is needed
   * @param allowIncomplete whether a promotion may leave received entries unapplied
   */
  ConnectorReplication(PairSession session, PairLink wanted, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.wanted = wanted;
    this.link = wanted;
    this.allowIncomplete = allowIncomplete;
    this.damage = new DamageMonitor(session.timeout(), Time.SYSTEM);
  }

  private PairLink direction(Step.Side reader) {
    return reader == Step.Side.SOURCE
        ? wanted
        : PairLink.withNewId(wanted.pair(), wanted.to(), wanted.from(), false);
  }

  @Override
  public Connectors skipObservation() {
    isFenced = true;
    targetRecord = null;
    return Connectors.UNOBSERVED;
  }

  @Override
  public Connectors observe(Step.Side reader, ClusterState source, ClusterState target)
      throws InterruptedException {
    isFenced = false;
    PairLink direction = direction(reader);
    registered.removeIf(each -> each.direction().from().equals(direction.from()));
    Set<String> ownLinks = new HashSet<>();
    Stream.of(source.record(), target.record())
        .filter(Objects::nonNull)
        .forEach(record -> ownLinks.add(record.upstream().link()));
    PairConnectors receiving = session.find(direction, direction.to());
    Presence atTarget = presence(receiving, ownLinks);
    if (atTarget == Presence.BOTH) {
      ownLinks.add(receiving.link());
    }
    PairConnectors sending = session.find(direction, direction.from());
    Presence atSource = presence(sending, ownLinks);

    String id = atTarget == Presence.BOTH ? receiving.link() : "";
    boolean oneLink = atSource != Presence.BOTH || sending.link().equals(id);
    String base =
        sending == null ? "" : sending.setting(ConnectorRole.ETCD_SOURCE, EtcdConfig.BASE_REVISION);
    long baseRevision = base.matches("[0-9]{1,18}") ? Long.parseLong(base) : 0;
    if (reader == Step.Side.SOURCE) {
      link = new PairLink(wanted.pair(), wanted.from(), wanted.to(), id, 0, baseRevision, false);
      targetRecord = target.record();
    }
    Connectors observed =
        new Connectors(
            oneLink ? atSource : Presence.ONE,
            atTarget,
            id,
            atSource == Presence.BOTH ? Math.max(1, baseRevision) : 0,
            receiving != null
                && receiving
                    .setting(ConnectorRole.ETCD_SINK, EtcdConfig.FOREIGN_KEYS)
                    .equals("replace"),
            Connectors.Backlog.UNKNOWN,
            problem(direction, atSource, sending, atTarget, receiving),
            /* restorable= */ false);
    if (reader != Step.Side.SOURCE) {
      return observed;
    }
    if (!session.isLost(direction.from())) {
      boolean isIncomplete =
          !observed.areComplete() && observed.problem().isEmpty() && !observed.replacing();
      missing = isIncomplete && source.isReachable() ? findMissing(target) : null;
      return missing == null ? observed : observed.asRestorable();
    }
    if (target.isPromoted() && target.wasFilledBy(link.id())) {
      return observed; // The fence has ended this link, so its topics do not matter.
    }
    readLostOffsets(sending);
    // A request for offsets can wait for a rebalance or a silent broker, and a drain needs none.
    Connectors drainable =
        observed.withBacklog(
            backlog(sending, drain == null ? 0 : drain.reconciler().received(), target));
    boolean hasDiverged = target.checkpoint() != null && target.checkpoint().hasDiverged();
    return hasDiverged
            || !has(receiving, ConnectorRole.PICSOU_SOURCE)
            || hasNeverRun(receiving, target)
            || Planner.drains(source, target, drainable)
        ? drainable
        : observed.withBacklog(backlog(sending, lastReceived(), target));
  }

  /**
   * Returns null unless the link of the checkpoint still exists, and all registered connectors
   * belong to it.
   */
  private MissingConnectors findMissing(ClusterState target) throws InterruptedException {
    LinkId id = target.recordedLink();
    PairLink recorded =
        new PairLink(
            wanted.pair(), wanted.from(), wanted.to(), id.text(), 0, id.baseRevision(), false);
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    registered.stream()
        .filter(each -> each.direction().from().equals(wanted.from()))
        .forEach(each -> found.putAll(each.found()));
    boolean areItsOwn =
        found.entrySet().stream()
            .allMatch(each -> recorded.owns(each.getKey(), each.getValue().settings()));
    return LinkId.ofTag(id.text()).isKnown()
            && areItsOwn
            && session.repairs(recorded).isRestorable()
        ? MissingConnectors.of(workers, recorded, found, target.revision())
        : null;
  }

  /** The connectors are null if their workers do not answer. */
  private Connectors.Backlog backlog(PairConnectors sending, long received, ClusterState target) {
    long base = Math.max(target.upstream().baseRevision(), new LinkId(link.id()).baseRevision());
    long revision = SourceFact.revisionOf(received, -base);
    String onRestore = "";
    boolean wentBack = false;
    if (has(sending, ConnectorRole.ETCD_SOURCE)) {
      long checkpoint = target.checkpoint() == null ? 0 : target.checkpoint().position();
      for (Map<String, Object> offset : knownLostOffsets()) {
        revision = Math.max(revision, SourceOffsets.revision(offset, link.baseRevision()));
        wentBack |= SourceOffsets.wentBack(offset, checkpoint, link.baseRevision());
      }
      onRestore = sending.setting(ConnectorRole.ETCD_SOURCE, EtcdConfig.ON_RESTORE);
    } else if (base > 0) {
      // Every release that records its links asks the workers for this setting.
      onRestore = link.settings(ConnectorRole.ETCD_SOURCE).get(EtcdConfig.ON_RESTORE);
    }
    return new Connectors.Backlog(received, revision, onRestore.equals("fail"), wentBack);
  }

  /**
   * A link starts only after the standby has recorded it. Until then, its offsets may be those of
   * an earlier link.
   */
  private boolean hasNeverRun(PairConnectors receiving, ClusterState target)
      throws InterruptedException {
    if (!receiving.found().get(ConnectorRole.PICSOU_SOURCE).tasks().isEmpty()) {
      return false;
    }
    return target.hasUnfinishedRejoin()
        || (target.hasOwnCheckpoint()
            && !target.wasFilledBy(link.id())
            && RepairStore.hasUnusedTopic(standbySite(), link.id()));
  }

  /** Returns the last entry in the target's topic, or 0 if it is unknown and not essential. */
  private long lastReceived() throws InterruptedException {
    try {
      return workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE);
    } catch (RsmException e) {
      if (!allowIncomplete) {
        throw e;
      }
      workers.say("Cannot read the offsets at %s: %s".formatted(link.to().name(), e.getMessage()));
      return 0;
    }
  }

  private static boolean has(PairConnectors connectors, ConnectorRole role) {
    return connectors != null && connectors.found().containsKey(role);
  }

  /**
   * Workers that fail to report the offsets are not asked again, because that delays the promotion.
   */
  private void readLostOffsets(PairConnectors sending) throws InterruptedException {
    try {
      if (lostOffsets != null && has(sending, ConnectorRole.ETCD_SOURCE)) {
        lostOffsets = workers.offsets(link, ConnectorRole.ETCD_SOURCE);
      }
    } catch (RsmException e) {
      workers.say(
          "warning: The drain of the topic at %s is unverified: %s"
              .formatted(link.from().name(), e.getMessage()));
      lostOffsets = null;
    }
  }

  private List<Map<String, Object>> knownLostOffsets() {
    return lostOffsets == null ? List.of() : lostOffsets;
  }

  private Presence presence(PairConnectors connectors, Set<String> ownLinks) {
    if (connectors == null) {
      return Presence.UNREACHABLE;
    }
    if (connectors.areForeign(ownLinks)) {
      return Presence.FOREIGN;
    }
    registered.add(connectors);
    session.onObserved(connectors);
    return switch (connectors.found().size()) {
      case 0 -> Presence.NONE;
      case 1 -> Presence.ONE;
      default -> Presence.BOTH;
    };
  }

  private String problem(
      PairLink direction,
      Presence atSource,
      PairConnectors sending,
      Presence atTarget,
      PairConnectors receiving) {
    if (atTarget == Presence.FOREIGN || atSource == Presence.FOREIGN) {
      return (atTarget == Presence.FOREIGN ? receiving : sending).foreignMessage();
    }
    if (atTarget == Presence.UNREACHABLE || atSource == Presence.UNREACHABLE) {
      return session.outage(atTarget == Presence.UNREACHABLE ? direction.to() : direction.from());
    }
    return "";
  }

  /** The connectors of the link at the last observation, at the sides whose workers answer. */
  private Map<ConnectorRole, RegisteredConnector> observedLink() {
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    registered.stream()
        .filter(each -> each.direction().from().equals(link.from()))
        .filter(each -> missing != null || each.link().equals(link.id()))
        .forEach(each -> found.putAll(each.found()));
    return found;
  }

  @Override
  public void checkPlan(Request request, List<Step> steps) throws InterruptedException {
    update = null;
    isSwitch = request instanceof Request.Switch;
    if (isSwitch && !steps.isEmpty()) {
      // The name depends on the old primary's side, for which clients must not wait later.
      reverse =
          session.logNames().forReversal(direction(Step.Side.TARGET), /* asksWorkers= */ !isFenced);
    }

    boolean overwrites =
        request instanceof Request.Replicate replicate
            && (replicate.trigger() == Request.Trigger.NEW_COPY
                || (replicate.discardedEpoch() != 0
                    && steps.contains(new Step.CreateConnectors())));
    if (overwrites || steps.isEmpty()) {
      return;
    }
    if (!link.id().isEmpty() || !(request instanceof Request.Replicate)) {
      refuseOtherKeys(request instanceof Request.PromoteLost);
    }
    if (request instanceof Request.PromoteLost
        && steps.stream().anyMatch(Step.Fence.class::isInstance)
        && !steps.contains(new Step.Drain())
        && !hasReportedDrain) {
      warnOfUnverifiedDrain(
          "the sink is missing or unreachable, or its topic may not continue the copy");
    }
    if (!steps.contains(new Step.ResumeConnectors())) {
      return;
    }
    // An address of another cluster can also make the planner choose a new copy.
    for (PairConnectors each : registered) {
      if (each.direction().from().equals(link.from()) && !each.etcdEndpoints().isEmpty()) {
        MemberCheck.run(each.side(), each.etcdEndpoints());
      }
    }
    if (!steps.contains(new Step.CreateConnectors())) {
      link = missing == null ? link : missing.link();
      update = LinkUpdate.plan(workers, link, withMissing(observedLink()));
      update.check(!steps.contains(new Step.Validate(Step.Side.SOURCE)));
    }
  }

  private Map<ConnectorRole, RegisteredConnector> withMissing(
      Map<ConnectorRole, RegisteredConnector> found) throws InterruptedException {
    return missing == null ? found : missing.addTo(found);
  }

  /**
   * Fails if the pair file selects other keys than the standby has got from its link.
   *
   * @param sourceIsLost whether the source is lost. A part of those keys is then acceptable
   */
  private void refuseOtherKeys(boolean sourceIsLost) {
    if (targetRecord == null
        || targetRecord.role() != RoleRecord.Role.STANDBY
        || targetRecord.upstream().link().isEmpty()) {
      return;
    }
    Scope copied = targetRecord.scope();
    if (!copied.contains(link.keys()) || (!sourceIsLost && !copied.isSameAs(link.keys()))) {
      String reason =
          "%s is a standby for %s, but %s and %s now select %s."
              .formatted(
                  link.to().name(), copied, EtcdConfig.INCLUDE, EtcdConfig.EXCLUDE, link.keys());
      // A new copy from a lost side would overwrite the only data that is left.
      throw sourceIsLost
          ? RsmException.fatal(
              "%s Nothing was changed. Undo that change in %s, and repeat this command."
                  .formatted(reason, link.pair().file()))
          : LinkUpdate.refusal(link, reason);
    }
  }

  @Override
  public void describeChanges() {
    if (update != null) {
      if (missing != null) {
        missing.describe();
      }
      update.describe();
    }
  }

  @Override
  public void onLocked(Lock lock) {
    workers.guardWith(lock);
  }

  @Override
  public void validate(Step.Side reader) throws InterruptedException {
    PairLink direction = direction(reader);
    session.requireTwoClusters();
    boolean writesAlready = reader == Step.Side.SOURCE && !link.id().isEmpty();
    List<String> others = writesAlready ? List.of() : session.rivalSinks(direction);
    if (!others.isEmpty()) {
      throw RsmException.fatal(
          "Another connector writes to etcd of %s: %s. Delete the connectors of its link first."
              .formatted(direction.to().name(), String.join(", ", others)));
    }
    workers.refuseTakenResources(direction);
    workers.validate(direction);
  }

  @Override
  public void removeConnectors() throws InterruptedException {
    session.logNames().reserve();
    // After a promotion, the fence has disabled the old link, and the next start removes what is
    // left.
    boolean isOptional = session.isLost(wanted.from());
    if (isOptional) {
      session.limitRequestsTo(ConnectCluster.OPTIONAL_TIMEOUT.multipliedBy(2));
    }
    for (PairConnectors each : registered) {
      try {
        each.remove(session.reconciler(each.direction()));
      } catch (RsmException e) {
        if (!isOptional) {
          throw e;
        }
        session.say(
            "The old connectors at %s remain until %s becomes the standby: %s"
                .formatted(each.side().name(), wanted.from().name(), e.getMessage()));
        if (session.isLost(each.side())) {
          session.recordOutage(each.side(), e);
        }
      }
    }
    registered.clear();
  }

  @Override
  public Link createConnectors() throws InterruptedException {
    // The limits of a topic are known only if a worker creates it with these settings.
    boolean knowsLimits = true;
    for (ConnectorRole role : List.of(ConnectorRole.ETCD_SOURCE, ConnectorRole.PICSOU_SOURCE)) {
      knowsLimits &=
          !wanted.hasNamedTopic(role)
              && workers
                  .forNewTopic(wanted, role)
                  .keySet()
                  .containsAll(
                      List.of(PairLink.REQUEST_SIZE, "topic.creation.default.max.message.bytes"));
    }
    return register(source().beginLog(knowsLimits ? wanted.largestRecord() : 0));
  }

  @Override
  public Link createConnectorsAfter(long baseRevision) throws InterruptedException {
    continuesCopy = true;
    return register(baseRevision);
  }

  private Link register(long baseRevision) throws InterruptedException {
    link =
        PairLink.withNewId(wanted.pair(), wanted.from(), wanted.to(), false)
            .startingAfter(baseRevision);
    if (!continuesCopy) {
      RepairStore.recordNewTopic(standbySite(), link.id());
    }
    for (ConnectorRole role : PairConnectors.CREATION_ORDER) {
      workers.create(link, role);
    }
    return new Link(link.id(), link.baseRevision());
  }

  @Override
  public Optional<ReverseLog> reverseLog() throws InterruptedException {
    Optional<ReverseLog> log = reverse == null ? Optional.empty() : logOf(reverse);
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
    ConnectorRole role = ConnectorRole.ETCD_SOURCE;
    String onRestore = role.effectiveValue(direction.settings(role), EtcdConfig.ON_RESTORE);
    String leases = role.effectiveValue(direction.settings(role), EtcdConfig.LEASES);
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

  private LogSource source() throws InterruptedException {
    return new LogSource(session.site(wanted, wanted.from()).etcd(), standbySite().sinkKeys());
  }

  @Override
  public List<RequestOp> resetCheckpointOperations(long savedRevision) throws InterruptedException {
    return standbySite().resetSinkOperations(link.id(), savedRevision);
  }

  @Override
  public boolean resumeConnectors(Position position) throws InterruptedException {
    applied = position;
    if (update == null) {
      for (ConnectorRole role : ConnectorRole.values()) {
        workers.change(link, new Call(Operation.RESUME, role));
      }
    } else {
      workers.chooseLogins(link);
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      if (!update.wasPlannedFor(withMissing(found))
          || !found.keySet().equals(observedLink().keySet())) {
        return false;
      }
      if (missing != null) {
        if (missing.affectsStandby()) {
          RepairStore.recordNewTopic(standbySite(), link.id());
        }
        missing.register(session.reconciler(link));
        missing.damage().ifPresent(damage::report);
        found = workers.find(link);
        update = LinkUpdate.plan(workers, link, found);
      }
      applyUpdate(found, standby(position, found));
    }
    resumed = true;
    return true;
  }

  private void applyUpdate(Map<ConnectorRole, RegisteredConnector> found, Standby standby)
      throws InterruptedException {
    Reconciler reconciler = session.reconciler(link);
    // After a planned switch, the checkpoint exists before the sources have any offset.
    if (!standbySite().awaitsFirstEntry()) {
      LinkRepair.findLostOffsets(workers, link, found, standby.checkpoint())
          .ifPresent(damage::report);
    }
    Optional<Damage> known = damage.take();
    if (known.isPresent()) {
      repair(found, standby, known.get());
    } else if (update.needsHandover()) {
      try {
        handedOverAfter =
            new Handover(workers, update, reconciler, standby, source(), session.timeout())
                .run(found);
      } catch (RepairNeededException e) {
        damage.report(Damage.AT_STANDBY);
        throw e;
      }
    } else {
      // A link that only has to deliver its last entries needs no more than a majority of its
      // tasks.
      Goal.Move move = isSwitch ? Goal.Move.IF_HALF_ARE_LOST : Goal.Move.IF_ANY_IS_LOST;
      if (found.values().stream().anyMatch(RegisteredConnector::lacksPartition)) {
        // Brokers may have recreated a deleted topic with one partition. Old offsets then prove
        // nothing.
        handedOverAfter = standby.checkpoint();
      }
      if (!reconciler.require(update.running(move))) {
        return;
      }
    }
    session.drainRequests().withdraw();
    restartedAt = Time.SYSTEM.now();
  }

  /** A link that is only slow must not fail the command because the workers forbid its repair. */
  private void repair(Map<ConnectorRole, RegisteredConnector> found, Standby standby, Damage known)
      throws InterruptedException {
    try {
      handedOverAfter =
          new LinkRepair(
                  workers,
                  update,
                  session.reconciler(link),
                  standby,
                  source(),
                  session.repairs(link),
                  session.timeout())
              .run(found, known);
    } catch (RsmException e) {
      if (known != Damage.SUSPECTED
          || e instanceof RefusedException
          || Handover.isUnfinished(link, workers.find(link))) {
        throw e;
      }
      session.say("warning: The link was not repaired: " + e.getMessage());
    }
  }

  /** A new link cannot have lost anything, and clients wait during a switch. */
  private boolean mayRepair() {
    return update != null && !isSwitch;
  }

  private Site standbySite() throws InterruptedException {
    return session.site(wanted, wanted.to());
  }

  private Standby standby(Position position, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    return Standby.of(standbySite(), link.id(), position, session.drainRequests().of(link, found));
  }

  @Override
  public boolean checkRunning() throws InterruptedException {
    if (resumed) {
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      if (!fallBackOrRefuseFailures(found) && mayRepair()) {
        damage.checkProgress(standbySite().checkpointWrittenAt(), found.values());
      }
    }
    return resumed;
  }

  @Override
  public void requireRunning() throws InterruptedException {
    Reconciler reconciler = session.reconciler(link);
    Result result =
        reconciler.run(new Goal.Healthy(handedOverAfter, restartedAt, session.timeout()), null);
    // A new copy has crossed the link. Otherwise the keys may be equal because the source is idle.
    // The probe comes this late so that no task with former settings can deliver it.
    boolean probes = result.verdict() == Verdict.REACHED && (update != null || continuesCopy);
    if (probes) {
      long sequence =
          SourceOffsets.sequenceOf(
              source().probe(),
              workers.offsets(link, ConnectorRole.ETCD_SOURCE),
              link.baseRevision());
      result =
          reconciler.run(
              new Goal.Delivered(
                  sequence,
                  session.timeout(),
                  mayRepair() ? damage.stallTimeout() : session.timeout()),
              standby(applied, workers.find(link)));
      session.drainRequests().withdraw();
    }
    if (result.verdict() != Verdict.FAILED) {
      return;
    }
    if (fallBackOrRefuseFailures(workers.find(link))) {
      requireRunning();
      return;
    }
    if (probes && mayRepair()) {
      damage.onStall();
    }
    throw RsmException.fatal(result.reason());
  }

  /** Returns true if it has withdrawn a default at which a task has failed. */
  private boolean fallBackOrRefuseFailures(Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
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
    if (mayRepair()) {
      damage.checkFailures(link, found);
    }
    throw RsmException.fatal(
        "%s%nFix that, then repeat this command. If %s has the data to keep, you can also %s"
            .formatted(
                String.join(System.lineSeparator(), failures),
                link.from().name(),
                LinkUpdate.newCopy(link)));
  }

  @Override
  public boolean beginDrain() throws InterruptedException {
    // A handover may have ended between the observation and the lock.
    Map<ConnectorRole, RegisteredConnector> found = workers.find(link, link.to()::equals);
    if (found.size() < link.rolesAt(link.to()).size()) {
      throw RsmException.fatal("Another command has removed the connectors. Repeat this command.");
    }
    PairConnectors sending = session.find(link, link.from());
    if (sending != null && sending.link().equals(link.id())) {
      found.putAll(sending.found());
    }
    drain = new ConnectorDrain(workers, session.reconciler(link), link, found, session.timeout());
    expectsQuiet = !drain.begin() && session.drainRequests().isQuiet();
    return !expectsQuiet;
  }

  @Override
  public boolean finishDrain(Position position) throws InterruptedException {
    long lastAtSource =
        lostOffsets == null
            ? 0
            : lostOffsets.stream()
                .map(SourceOffsets::sequence)
                .reduce(drain.findEndOfSourceTopic(), Math::max);

    Result result = drain.finish(standby(position, drain.found()), lastAtSource);
    if (expectsQuiet
        && result.verdict() != Verdict.FAILED
        && !session.drainRequests().staysQuiet()) {
      return false;
    }
    session.drainRequests().withdraw();
    if (result.verdict() == Verdict.REACHED) {
      session.say(
          "%s has applied everything that it has received, up to entry %d."
              .formatted(link.to().name(), drain.reconciler().received()));
    } else if (result.verdict() == Verdict.UNVERIFIED) {
      warnOfUnverifiedDrain(result.reason());
    } else if (allowIncomplete) {
      session.say(result.reason());
      warnOfUnverifiedDrain("--allow-incomplete has accepted its failure");
    } else {
      throw RsmException.fatal(
          "%s%nFix that, or add --allow-incomplete to promote %s without these entries."
              .formatted(result.reason(), link.to().name()));
    }
    hasReportedDrain = true;
    return true;
  }

  private void warnOfUnverifiedDrain(String reason) {
    session.say(
        "warning: The drain is unverified: %s. The topic at %s may have entries that were not applied."
            .formatted(reason, link.to().name()));
    hasReportedDrain = true;
  }
}
