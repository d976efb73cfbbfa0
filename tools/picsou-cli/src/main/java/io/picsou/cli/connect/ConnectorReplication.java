package io.picsou.cli.connect;

import io.etcd.jetcd.api.RequestOp;
import io.picsou.cli.connect.check.MemberCheck;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.rest.RegisteredConnector;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.failover.LogSource;
import io.picsou.rsm.etcd.internal.failover.Replication;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Connectors;
import io.picsou.rsm.etcd.internal.planner.Connectors.Presence;
import io.picsou.rsm.etcd.internal.planner.Request;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.records.LinkId;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
  /** After a restart, the workers may report the previous failure for this long. */
  private static final Duration STALE_STATUS = Duration.ofSeconds(3);

  /** If a restarted task is going to fail again, it does so within this time. */
  private static final Duration PROBATION = Duration.ofSeconds(6);

  /** How long the link may make no progress before a promotion gives up the source's topic. */
  private static final Duration PROMOTION_LINK_TIMEOUT = Duration.ofSeconds(20);

  /** A handover waits less long, because it loses nothing: it replays the entries or fails. */
  private static final Duration HANDOVER_LINK_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 300;

  private final PairSession session;
  private final PairWorkers workers;
  private final ConnectMirror wanted;
  private final boolean allowIncomplete;

  /** The pair's own connectors at the last observation, for both directions. */
  private final List<PairConnectors> registered = new ArrayList<>();

  /** The link in the direction of the request: the registered one, or the wanted one. */
  private ConnectMirror link;

  private boolean isSwitch;
  private boolean resumed;
  private long restartedNanos;
  private boolean restarted;
  private ConnectorDrain drain;

  /** The role record of the target at the last observation, or null. */
  private RoleRecord targetRecord;

  /** What the last plan changes in the registered link; null if it does not resume that link. */
  private LinkUpdate update;

  /** The entry after which this command has moved the link to new topics; 0 if it has not. */
  private long handedOverAfter;

  private Position applied;

  /**
   * @param wanted the link to create if a new copy is needed
   * @param allowIncomplete whether a promotion may leave received entries unapplied
   */
  ConnectorReplication(PairSession session, ConnectMirror wanted, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.wanted = wanted;
    this.link = wanted;
    this.allowIncomplete = allowIncomplete;
  }

  private ConnectMirror direction(Step.Side reader) {
    return reader == Step.Side.SOURCE
        ? wanted
        : ConnectMirror.withNewId(wanted.pair(), wanted.to(), wanted.from(), false);
  }

  @Override
  public Connectors observe(Step.Side reader, ClusterState source, ClusterState target)
      throws InterruptedException {
    ConnectMirror direction = direction(reader);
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
      link =
          new ConnectMirror(wanted.pair(), wanted.from(), wanted.to(), id, 0, baseRevision, false);
      targetRecord = target.record();
    }
    return new Connectors(
        oneLink ? atSource : Presence.ONE,
        atTarget,
        id,
        atSource == Presence.BOTH ? Math.max(1, baseRevision) : 0,
        receiving != null
            && receiving
                .setting(ConnectorRole.ETCD_SINK, EtcdConfig.FOREIGN_KEYS)
                .equals("replace"),
        reader == Step.Side.SOURCE && session.isLost(direction.from())
            ? backlog(sending, receiving, target)
            : Connectors.Backlog.UNKNOWN,
        problem(direction, atSource, sending, atTarget, receiving));
  }

  /** The connectors of a side are null if its workers do not answer. */
  private Connectors.Backlog backlog(
      PairConnectors sending, PairConnectors receiving, ClusterState target)
      throws InterruptedException {
    long received = has(receiving, ConnectorRole.PICSOU_SOURCE) ? lastReceived(target) : 0;
    long base = Math.max(target.upstream().baseRevision(), new LinkId(link.id()).baseRevision());
    long revision = SourceFact.revisionOf(received, -base);
    String onRestore = "";
    boolean wentBack = false;
    if (has(sending, ConnectorRole.ETCD_SOURCE)) {
      long checkpoint = target.checkpoint() == null ? 0 : target.checkpoint().position();
      for (Map<String, Object> offset : offsetsOfLostSource()) {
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

  /** Returns the last entry in the target's topic, or 0 if it is unknown and not essential. */
  private long lastReceived(ClusterState target) throws InterruptedException {
    try {
      return workers.lastSequence(link, ConnectorRole.PICSOU_SOURCE);
    } catch (RsmException e) {
      if (!allowIncomplete && target.role() != RoleRecord.Role.PROMOTING) {
        throw e;
      }
      workers.say("Cannot read the offsets at %s: %s".formatted(link.to().name(), e.getMessage()));
      return 0;
    }
  }

  private static boolean has(PairConnectors connectors, ConnectorRole role) {
    return connectors != null && connectors.found().containsKey(role);
  }

  /** Returns no offsets if the lost side's workers do not report them. */
  private Collection<Map<String, Object>> offsetsOfLostSource() throws InterruptedException {
    try {
      return PairSession.askLostSide(
          link.from(), () -> workers.offsets(link, ConnectorRole.ETCD_SOURCE));
    } catch (RsmException e) {
      return List.of();
    }
  }

  private Presence presence(PairConnectors connectors, Set<String> ownLinks) {
    if (connectors == null) {
      return Presence.UNREACHABLE;
    }
    if (connectors.areForeign(ownLinks)) {
      return Presence.FOREIGN;
    }
    registered.add(connectors);
    return switch (connectors.found().size()) {
      case 0 -> Presence.NONE;
      case 1 -> Presence.ONE;
      default -> Presence.BOTH;
    };
  }

  private String problem(
      ConnectMirror direction,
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
        .filter(each -> each.link().equals(link.id()))
        .forEach(each -> found.putAll(each.found()));
    return found;
  }

  @Override
  public void checkPlan(Request request, List<Step> steps) throws InterruptedException {
    update = null;
    isSwitch = request instanceof Request.Switch;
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
      update = LinkUpdate.plan(workers, link, observedLink());
      update.check(!steps.contains(new Step.Validate(Step.Side.SOURCE)));
    }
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
      update.describe();
    }
  }

  @Override
  public boolean needsExclusiveAccess() {
    return update != null && update.needsHandover();
  }

  @Override
  public void validate(Step.Side reader) throws InterruptedException {
    ConnectMirror direction = direction(reader);
    session.requireTwoClusters();
    boolean writesAlready = reader == Step.Side.SOURCE && !link.id().isEmpty();
    List<String> others =
        writesAlready ? List.of() : workers.otherEtcdSinks(direction, direction.to());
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
    for (PairConnectors each : registered) {
      each.remove(workers);
    }
    registered.clear();
  }

  @Override
  public Link createConnectors() throws InterruptedException {
    link =
        ConnectMirror.withNewId(wanted.pair(), wanted.from(), wanted.to(), false)
            .startingAfter(source().beginLog());
    for (ConnectorRole role : PairConnectors.CREATION_ORDER) {
      workers.create(link, role);
    }
    return new Link(link.id(), link.baseRevision());
  }

  private LogSource source() {
    return new LogSource(
        session.site(wanted, wanted.from()).etcd(), session.site(wanted, wanted.to()).sinkKeys());
  }

  @Override
  public List<RequestOp> resetCheckpointOperations(long savedRevision) {
    return session.site(wanted, wanted.to()).resetSinkOperations(link.id(), savedRevision);
  }

  @Override
  public boolean resumeConnectors(Position position) throws InterruptedException {
    applied = position;
    if (update == null) {
      for (ConnectorRole role : ConnectorRole.values()) {
        workers.resume(link, role);
      }
    } else {
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      if (!update.wasPlannedFor(found)) {
        return false;
      }
      if (update.needsHandover()) {
        ConnectorDrain oldTopics = newDrain(HANDOVER_LINK_TIMEOUT);
        handedOverAfter = new Handover(workers, update, oldTopics, position, source()).run(found);
      }
      if (update.needsHandover() || update.applyInPlace(found, isSwitch)) {
        restarted = true;
        restartedNanos = System.nanoTime();
      }
    }
    resumed = true;
    return true;
  }

  private ConnectorDrain newDrain(Duration linkTimeout) {
    return new ConnectorDrain(workers, link, linkTimeout, session.timeout());
  }

  @Override
  public boolean checkRunning() throws InterruptedException {
    if (resumed && !restartedWithin(STALE_STATUS)) {
      refuseFailures(workers.find(link));
    }
    return resumed;
  }

  @Override
  public void requireRunning() throws InterruptedException {
    workers.awaitAllReplicas(link, handedOverAfter);
    long deadline = System.nanoTime() + session.timeout().plus(PROBATION).toNanos();
    while (true) {
      Map<ConnectorRole, RegisteredConnector> found = workers.find(link);
      if (!restartedWithin(STALE_STATUS)) {
        refuseFailures(found);
      }
      boolean running =
          found.size() == ConnectorRole.values().length
              && found.values().stream().allMatch(RegisteredConnector::runsAllTasks);
      if (running && !restartedWithin(PROBATION)) {
        break;
      }
      if (System.nanoTime() - deadline > 0) {
        throw RsmException.fatal(
            "Not all tasks of the link are running after %d s. See picsou status."
                .formatted(session.timeout().toSeconds()));
      }
      Thread.sleep(POLL_MILLIS);
    }
    // A new copy has crossed the link. Otherwise the keys may be equal because the source is idle.
    // The probe comes this late so that no task with former settings can deliver it.
    if (update != null && !newDrain(session.timeout()).awaitRevision(source().probe(), applied)) {
      refuseFailures(workers.find(link));
      throw RsmException.fatal(
          ("The link has delivered no entry for %d s. See picsou status. If a worker has"
                  + " just returned from a crash, picsou connect stop and start give it tasks.")
              .formatted(session.timeout().toSeconds()));
    }
  }

  private boolean restartedWithin(Duration time) {
    return restarted && System.nanoTime() - restartedNanos < time.toNanos();
  }

  private void refuseFailures(Map<ConnectorRole, RegisteredConnector> found) {
    List<String> failures = PairWorkers.failures(found);
    if (!failures.isEmpty()) {
      throw RsmException.fatal(
          "%s%nFix that, then repeat this command. If %s has the data to keep, you can also %s"
              .formatted(
                  String.join(System.lineSeparator(), failures),
                  link.from().name(),
                  LinkUpdate.newCopy(link)));
    }
  }

  @Override
  public boolean beginDrain() throws InterruptedException {
    drain = newDrain(PROMOTION_LINK_TIMEOUT);
    drain.begin(observedLink());
    return true;
  }

  @Override
  public void finishDrain(Position position) throws InterruptedException {
    Optional<String> problem;
    try {
      problem = drain.finish(position);
    } finally {
      // The promotion may still be refused or declined.
      drain.resumeReceivers();
    }
    if (problem.isPresent() && !allowIncomplete) {
      throw RsmException.fatal(
          "%s%nFix that, or add --allow-incomplete to promote %s without these entries."
              .formatted(problem.get(), link.to().name()));
    }
    problem.ifPresent(session::say);
  }
}
