package io.picsou.standby.pair.control;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.DrainFailedException;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.planner.ClusterState;
import io.picsou.standby.planner.Connectors;
import io.picsou.standby.planner.Connectors.Presence;
import io.picsou.standby.planner.Planner;
import io.picsou.standby.planner.Step;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads what the planner must know about the connectors of a pair, and keeps the last observation.
 * Not thread-safe.
 */
final class LinkObserver {
  private final PairSession session;
  private final PairWorkers workers;
  private final PairLink wanted;
  private final boolean allowIncomplete;
  private final List<PairConnectors> registered = new ArrayList<>();
  private final Set<String> knownLinks = new HashSet<>();
  private PairLink link;
  private boolean isFenced;
  private List<Map<String, Object>> lostOffsets = List.of();
  private RoleRecord targetRecord;
  private MissingConnectors missing;

  LinkObserver(PairSession session, PairLink wanted, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.wanted = wanted;
    this.link = wanted;
    this.allowIncomplete = allowIncomplete;
  }

  /**
   * Returns the registered link in the direction of the request. Its ID is empty if the target has
   * none.
   */
  PairLink link() {
    return link;
  }

  /** Returns the pair's own connectors, for both directions. */
  List<PairConnectors> registered() {
    return List.copyOf(registered);
  }

  /** Returns the IDs of links that are known to belong to the pair. */
  Set<String> ownLinks() {
    return Set.copyOf(knownLinks);
  }

  /** Returns whether the target has a fence, so that the workers were not asked. */
  boolean isFenced() {
    return isFenced;
  }

  /**
   * Returns the offsets of the lost side's source, or null once its workers have failed to report
   * them.
   */
  List<Map<String, Object>> lostOffsets() {
    return lostOffsets;
  }

  /** Returns the role record of the target, or null. */
  RoleRecord targetRecord() {
    return targetRecord;
  }

  /**
   * Returns what the link of the standby's checkpoint lacks, or null unless that can be restored.
   */
  MissingConnectors missing() {
    return missing;
  }

  /** Returns the link that continues the standby's checkpoint. */
  PairLink resumedLink() {
    return missing == null ? link : missing.link();
  }

  /** Adds the missing connectors of that link, as they would be registered. */
  Map<ConnectorRole, RegisteredConnector> withMissing(Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    return missing == null ? found : missing.addTo(found);
  }

  Connectors skipObservation(ClusterState target) {
    isFenced = target.isPromoted();
    targetRecord = target.record();
    return Connectors.UNOBSERVED;
  }

  /**
   * See {@link Replication#observe}. A drain has seen the entries up to {@code drained}, which may
   * be 0.
   */
  Connectors observe(Step.Side reader, ClusterState source, ClusterState target, long drained)
      throws InterruptedException {
    isFenced = false;
    PairLink direction = reader == Step.Side.SOURCE ? wanted : wanted.reversed();
    registered.removeIf(each -> each.direction().from().equals(direction.from()));
    Set<String> ownLinks = new HashSet<>();
    Stream.of(source.record(), target.record())
        .filter(Objects::nonNull)
        .forEach(record -> ownLinks.add(record.upstream().link()));
    PairConnectors receiving = session.find(direction, direction.to());
    if (reader == Step.Side.SOURCE
        && session.isLost(direction.from())
        && awaitsReplacement(receiving)) {
      receiving = new PairConnectors(direction, direction.to(), Map.of());
    }
    Presence atTarget = presence(receiving, ownLinks);
    if (atTarget == Presence.BOTH) {
      ownLinks.add(receiving.link());
    }
    knownLinks.addAll(ownLinks);
    PairConnectors sending = session.find(direction, direction.from());
    Presence atSource = presence(sending, ownLinks);

    String id = atTarget == Presence.BOTH ? receiving.link() : "";
    boolean oneLink = atSource != Presence.BOTH || sending.link().equals(id);
    String base =
        sending == null ? "" : sending.setting(ConnectorRole.READER, EtcdConfig.BASE_REVISION);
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
                    .setting(ConnectorRole.WRITER, EtcdConfig.FOREIGN_KEYS)
                    .equals("replace"),
            Connectors.Backlog.UNKNOWN,
            problem(direction, atSource, sending, atTarget, receiving),
            /* restorable= */ false);
    if (reader != Step.Side.SOURCE) {
      return observed;
    }
    if (!session.isLost(direction.from())) {
      boolean mayLackSome =
          observed.problem().isEmpty()
              && (wanted.pair().isDeclared() || !(observed.areComplete() || observed.replacing()));
      missing = mayLackSome && source.isReachable() ? findMissing(target) : null;
      return missing == null ? observed : observed.asRestorable();
    }
    if (target.isPromoted() && target.wasFilledBy(link.id())) {
      return observed; // The fence has ended this link, so its topics do not matter.
    }
    if (!oneLink && wanted.pair().isDeclared()) {
      lostOffsets =
          null; // They count the entries of the link that the deployment has yet to replace.
    }
    readLostOffsets(sending);
    // A request for offsets can wait for a rebalance or a silent broker, and a drain needs none.
    Connectors drainable = observed.withBacklog(backlog(sending, drained, target));
    boolean hasDiverged = target.checkpoint() != null && target.checkpoint().hasDiverged();
    return hasDiverged
            || !has(receiving, ConnectorRole.RECEIVER)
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
    if (wanted.pair().isDeclared()) {
      return LinkId.ofTag(id.text()).isKnown() ? findUndeployed(recorded, found) : null;
    }
    boolean areItsOwn =
        found.entrySet().stream()
            .allMatch(each -> recorded.owns(each.getKey(), each.getValue().settings()));
    return LinkId.ofTag(id.text()).isKnown()
            && areItsOwn
            && session.repairs(recorded).isRestorable()
        ? MissingConnectors.of(workers, recorded, found, target.revision())
        : null;
  }

  private MissingConnectors findUndeployed(
      PairLink recorded, Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> declared = session.files().declared(recorded);
    MissingConnectors undeployed = MissingConnectors.ofDeclared(workers, recorded, found, declared);
    if (undeployed.roles().isEmpty()) {
      return null;
    }
    for (String log : session.logNames().former(recorded)) {
      if (!isFenced(log)) {
        return null; // The standby was restored from a backup that is older than that log.
      }
    }
    RepairStore store = session.repairs(recorded);
    if (store.isUnread()) {
      return undeployed;
    }
    // Only its files know the topics and offsets of a link that has run under the REST API.
    boolean hasFiles =
        undeployed.roles().stream()
            .allMatch(role ->
                declared.containsKey(role) && recorded.owns(role, declared.get(role).settings()));
    boolean isKnown =
        hasFiles || store.isDeclared() || session.standby(recorded).awaitsFirstEntry();
    return isKnown && store.isRestorable() ? undeployed : null;
  }

  private boolean isFenced(String log) throws InterruptedException {
    return session.standby(wanted.withLog(wanted.from(), log)).isFenced();
  }

  /**
   * Returns whether a declared connector still belongs to a log that the standby has fenced. Its
   * topic does not matter.
   */
  private boolean awaitsReplacement(PairConnectors receiving) throws InterruptedException {
    if (receiving == null || !wanted.pair().isDeclared()) {
      return false;
    }
    for (String log :
        List.of(
            receiving.setting(ConnectorRole.WRITER, "rsm.id"),
            receiving.setting(ConnectorRole.RECEIVER, "picsou.sending.cluster"))) {
      if (!log.isEmpty() && !log.equals(wanted.log()) && isFenced(log)) {
        return true;
      }
    }
    return false;
  }

  /** The connectors are null if their workers do not answer. */
  private Connectors.Backlog backlog(PairConnectors sending, long received, ClusterState target) {
    long base = Math.max(target.upstream().baseRevision(), new LinkId(link.id()).baseRevision());
    long revision = SourceFact.revisionOf(received, -base);
    String onRestore = "snapshot";
    boolean wentBack = false;
    if (has(sending, ConnectorRole.READER)) {
      long checkpoint = target.checkpoint() == null ? 0 : target.checkpoint().position();
      for (Map<String, Object> offset : knownLostOffsets()) {
        revision = Math.max(revision, SourceOffsets.revision(offset, link.baseRevision()));
        wentBack |= SourceOffsets.wentBack(offset, checkpoint, link.baseRevision());
      }
      onRestore = sending.setting(ConnectorRole.READER, EtcdConfig.ON_RESTORE);
    } else if (base > 0) {
      // Every release that records its links asks the workers for this setting.
      onRestore = link.settings(ConnectorRole.READER).get(EtcdConfig.ON_RESTORE);
    }
    return new Connectors.Backlog(received, revision, !onRestore.equals("snapshot"), wentBack);
  }

  /**
   * A link starts only after the standby has recorded it. Until then, its offsets may be those of
   * an earlier link.
   */
  private boolean hasNeverRun(PairConnectors receiving, ClusterState target)
      throws InterruptedException {
    if (!receiving.found().get(ConnectorRole.RECEIVER).tasks().isEmpty()) {
      return false;
    }
    return target.hasUnfinishedRejoin()
        || (target.hasOwnCheckpoint()
            && !target.wasFilledBy(link.id())
            && RepairStore.hasUnusedTopic(session.standby(wanted), link.id()));
  }

  /** Returns the last entry in the target's topic, or 0 if it is unknown and not essential. */
  private long lastReceived() throws InterruptedException {
    try {
      return workers.lastSequence(link, ConnectorRole.RECEIVER);
    } catch (RsmException e) {
      String problem =
          "Cannot read the offsets at %s: %s".formatted(link.to().name(), e.getMessage());
      if (!allowIncomplete) {
        throw new DrainFailedException(problem);
      }
      workers.say(problem);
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
      if (lostOffsets != null && has(sending, ConnectorRole.READER)) {
        lostOffsets = workers.offsets(link, ConnectorRole.READER);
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
  Map<ConnectorRole, RegisteredConnector> observedLink() {
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    registered.stream()
        .filter(each -> each.direction().from().equals(link.from()))
        .filter(each -> missing != null || each.link().equals(link.id()))
        .forEach(each -> found.putAll(each.found()));
    return found;
  }
}
