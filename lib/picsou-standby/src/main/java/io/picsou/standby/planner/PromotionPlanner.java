package io.picsou.standby.planner;

import io.picsou.etcd.replication.records.Ancestry;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.RoleRecord.Upstream;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.planner.ClusterState.Access;
import io.picsou.standby.planner.Connectors.Presence;
import io.picsou.standby.planner.Step.Side;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the promotion of the target from an observation, without contacting either cluster. An
 * empty plan means that nothing is left to do. A promotion never deletes or overwrites a client's
 * key.
 */
final class PromotionPlanner {
  private final Observation observed;
  private final ClusterState source;
  private final ClusterState target;
  private final Connectors connectors;

  PromotionPlanner(Observation observed) {
    this.observed = observed;
    this.target = observed.target();
    this.source = observed.source().unlessCloneOf(target);
    this.connectors = observed.forward();
  }

  /** Plans a switch, in which the source is reachable and none of its writes is lost. */
  Plan withSource() {
    Refusal refusal = checkAncestry();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    if (isPrimaryOfSource()) {
      return Plan.of();
    }
    if (target.role() == Role.PRIMARY) {
      return planSwitchToPrimary();
    }
    List<Step> steps = new ArrayList<>();
    RoleRecord promoting = target.record();
    if (target.role() != Role.PROMOTING) {
      boolean follows =
          connectors.areManaged()
              ? target.hasOwnCheckpoint() && target.followsForCertain(source)
              : target.follows(source);
      if (!follows) {
        return Plan.refuse(Refusal.NOT_A_STANDBY);
      }
      if (target.hasLaterHistoryThan(source) || target.isAheadOf(source)) {
        return Plan.refuse(Refusal.SOURCE_OUTDATED);
      }
      promoting = promotingRecord(Branch.NONE);
      if (connectors.areManaged()) {
        steps.add(new Step.Validate(Side.TARGET));
      }
      if (connectors.areComplete() && target.wasFilledBy(connectors.link())) {
        steps.add(new Step.ResumeConnectors());
      }
      steps.addAll(
          List.of(
              new Step.ReadAhead(),
              new Step.Confirm(),
              new Step.AwaitLastWrites(),
              new Step.Fence(promoting, /* requiresComplete= */ false)));
    }
    refusal = checkNoThirdPrimary();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    steps.add(new Step.VerifySource());
    addSourceDemotion(promoting, steps);
    steps.add(new Step.FinishPromotion());
    return Plan.of(steps);
  }

  /**
   * Returns a refusal if the source's role suggests that a third cluster is the primary, and
   * otherwise null. The switch would then leave two primaries.
   */
  private Refusal checkNoThirdPrimary() {
    if (source.role() == Role.DEMOTED && !(target.isPromoted() && source.wasDemotedFor(target))) {
      return Refusal.SOURCE_DEMOTED;
    }
    if (source.role() == Role.PROMOTING) {
      return Refusal.SOURCE_PROMOTING;
    }
    boolean unsafe =
        target.role() == Role.STANDBY
            && source.followsOtherThan(target)
            && (observed.upstreamIsLive() || source.checkpoint().isIncomplete());
    return unsafe ? Refusal.SOURCE_IS_STANDBY : null;
  }

  /**
   * Returns whether the source is already a standby of the target. The target may still hold an
   * obsolete checkpoint from the time before the direction was reversed.
   */
  private boolean isPrimaryOfSource() {
    if (target.role() == Role.STANDBY && target.hasLaterHistoryThan(source)) {
      // The source was restored from a backup that was taken while it was the standby.
      return false;
    }
    boolean primary = target.role() == null || target.role() == Role.PRIMARY;
    return source.isStandbyOf(target) && (primary || target.follows(source));
  }

  /**
   * Plans a switch to a target that is already the primary. It succeeds only if the old primary has
   * accepted no write since the promotion.
   */
  private Plan planSwitchToPrimary() {
    if (observed.differences() == null) {
      return Plan.of(new Step.Compare(Side.SOURCE, Baseline.between(target, source)));
    }
    return observed.differences().diverged() > 0 ? Plan.refuse(Refusal.SOURCE_DIVERGED) : Plan.of();
  }

  private void addSourceDemotion(RoleRecord promoting, List<Step> steps) {
    if (source.access() == Access.WRITABLE && source.checkpoint() == null) {
      String id = source.record() == null ? observed.newId('a') : source.id();
      RoleRecord demoted =
          RoleRecord.of(promoting.pair(), id, promoting.epoch(), Role.DEMOTED, source.scope())
              .withAncestry(
                  source.clusterId(), promoting.ancestry().discarding(source.discarded()));
      if (!demoted.equals(source.record())) {
        steps.add(new Step.WriteRecord(Side.SOURCE, demoted, /* fence= */ false));
      }
    }
  }

  /**
   * Plans a promotion without the source. Writes that the source has not yet sent are lost.
   *
   * @param allowIncomplete whether to promote even if the copy is incomplete, or the entries in
   *     transit cannot be drained
   */
  Plan withoutSource(boolean allowIncomplete) {
    Refusal refusal = checkAncestry();
    // A promotion that has fenced replication can always be finished.
    if (refusal != null && target.role() != Role.PROMOTING) {
      return Plan.refuse(refusal);
    }
    if (isPrimaryOfSource()) {
      return Plan.of();
    }
    if (connectors.areManaged() && target.checkpoint() != null && !target.hasOwnCheckpoint()) {
      return Plan.refuse(Refusal.NOT_A_STANDBY);
    }
    if (!observed.drained() && canDrain()) {
      return Plan.of(new Step.Drain());
    }
    if (target.role() == null) {
      return Plan.refuse(Refusal.NOT_A_STANDBY);
    }
    refusal = allowIncomplete ? null : checkBacklog();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    List<Step> steps = new ArrayList<>();
    if (target.role() == Role.STANDBY) {
      if ((connectors.atTarget() == Presence.UNREACHABLE
              || connectors.areMissingAtTarget()
              || (hasOtherLink() && !canDrain()))
          && !target.isRejoining()
          && !allowIncomplete
          && (target.checkpoint() == null || !target.checkpoint().hasDiverged())) {
        return Plan.refuse(Refusal.CANNOT_DRAIN);
      }

      boolean incomplete =
          target.checkpoint() == null
              || target.checkpoint().isIncomplete()
              || mayStillBeReplacing();
      if (incomplete && !allowIncomplete) {
        return Plan.refuse(Refusal.TARGET_INCOMPLETE);
      }
      Branch branch = new Branch(0, 0, 0, incomplete, sourceHasLostHistory());
      steps.addAll(
          List.of(new Step.Confirm(), new Step.Fence(promotingRecord(branch), !incomplete)));
    }
    if (target.role() == Role.STANDBY || target.role() == Role.PROMOTING) {
      steps.add(new Step.FinishPromotion());
    } else if (target.role() == Role.DEMOTED || mayHaveBeenReplaced()) {
      Scope recorded = target.record().scope();
      RoleRecord primary =
          promotedRecord(
                  Role.PRIMARY, recorded.contains(target.scope()) ? target.scope() : recorded)
              .withBranch(
                  new Branch(
                      /* revision= */ 0,
                      /* position= */ 0,
                      target.revision(),
                      /* incomplete= */ false));
      steps.addAll(
          List.of(
              new Step.Confirm(), new Step.WriteRecord(Side.TARGET, primary, /* fence= */ false)));
    }
    if (!steps.isEmpty() && (connectors.exist() || connectors.equals(Connectors.UNOBSERVED))) {
      steps.add(new Step.RemoveConnectors());
    }
    return Plan.of(steps);
  }

  /**
   * Returns whether the sink may overwrite the target's own keys, and no snapshot is known to have
   * finished that.
   */
  private boolean mayStillBeReplacing() {
    return (connectors.replacing() || connectors.equals(Connectors.UNOBSERVED))
        && !target.checkpoint().link().isKnown()
        && target.checkpoint().completeness() != Checkpoint.Completeness.COMPLETE;
  }

  /** Returns whether the entries in transit continue the target's copy, or can fill it again. */
  boolean canDrain() {
    if (!connectors.areManaged()) {
      return target.checkpoint() != null;
    }
    if (connectors.atTarget() != Presence.BOTH) {
      return false;
    }
    if (target.checkpoint() == null) {
      return target.role() == null && connectors.backlog().received() > 0;
    }
    return target.wasFilledBy(connectors.link())
        && !target.checkpoint().hasDiverged()
        && !mayCarryOtherHistory();
  }

  /**
   * Returns whether the topics may hold a snapshot of a restored or wiped source, which would
   * delete keys. The setting alone does not rule that out: it may have been added after the
   * snapshot.
   */
  private boolean mayCarryOtherHistory() {
    boolean hasStopped =
        connectors.backlog().failsOnRestore()
            && target.checkpoint().sourceLog() != Checkpoint.SourceLog.RENUMBERED;
    return connectors.backlog().wentBack() || (sourceHasLostHistory() && !hasStopped);
  }

  /** Returns a refusal if the target's topic has entries that no drain applies, or else null. */
  private Refusal checkBacklog() {
    long received = connectors.backlog().received();
    if (received == 0 || canDrain()) {
      return null;
    }
    if (hasOtherLink()) {
      return Refusal.TARGET_OUTDATED;
    }
    return target.checkpoint() != null
            && !target.checkpoint().hasDiverged()
            && received > target.checkpoint().position()
        ? Refusal.UNAPPLIED_ENTRIES
        : null;
  }

  /** Returns whether the target's connectors belong to another link than its copy. */
  private boolean hasOtherLink() {
    return connectors.atTarget() == Presence.BOTH && !target.wasFilledBy(connectors.link());
  }

  /** Returns whether the source is known to be restored or wiped since the target's checkpoint. */
  private boolean sourceHasLostHistory() {
    if (target.checkpoint() == null) {
      return false;
    }
    return target.checkpoint().sourceLog() == Checkpoint.SourceLog.RESTORED
        || target.checkpoint().hasDiverged()
        || (source.isReachable()
            && (!target.followsForCertain(source) || target.isAheadOf(source)));
  }

  /**
   * Returns whether another cluster may claim to be the primary: a standby that was promoted
   * unnoticed, or the cluster from whose backup this one was restored. The primary is then promoted
   * again, so that the rival cannot overwrite it without consent.
   */
  private boolean mayHaveBeenReplaced() {
    return !source.isReachable() && (target.record().hasStandby() || target.hasMovedRecord());
  }

  /**
   * Returns a refusal if the source was promoted and the target lacks its history, and otherwise
   * null.
   */
  private Refusal checkAncestry() {
    if (!source.isPromoted() || target.follows(source) || target.supersedes(source)) {
      return null;
    }
    boolean splitBrain =
        target.isPromoted() && !source.supersedes(target) && !target.isCloneOf(source);
    return splitBrain ? Refusal.SPLIT_BRAIN : Refusal.SOURCE_IS_PRIMARY;
  }

  /** Returns the record that {@link Step.Fence} writes. That step fills in the branch point. */
  private RoleRecord promotingRecord(Branch branch) {
    return promotedRecord(Role.PROMOTING, target.scope())
        .withUpstream(upstream())
        .withBranch(branch);
  }

  /** Returns the record of the target after a new promotion. */
  private RoleRecord promotedRecord(Role role, Scope scope) {
    RoleRecord old = target.record();
    String pair = old == null ? observed.newId('c') : old.pair();
    String id = old == null ? observed.newId('b') : old.id();
    // The source may have been promoted again while the standby kept following it.
    boolean inherits =
        source.isPromoted() && target.follows(source) && !target.hasLaterHistoryThan(source);
    // A demoted cluster that is promoted again replaces its successor.
    Ancestry own = target.role() == Role.STANDBY ? target.ancestryOfData() : target.ancestry();
    Promotion promotion = observed.newPromotion(id);
    Ancestry ancestry =
        (inherits ? source.ancestryOfData() : own).discarding(target.discarded()).then(promotion);
    return RoleRecord.of(pair, id, promotion.epoch(), role, scope)
        .withAncestry(target.clusterId(), ancestry);
  }

  /**
   * Returns the upstream in the target's role record, or derives it from the checkpoint if there is
   * none.
   */
  private Upstream upstream() {
    if (!target.upstream().equals(Upstream.NONE)) {
      return target.upstream();
    }
    Checkpoint checkpoint = target.checkpoint();
    Checkpoint.Origin origin = checkpoint.origin();
    return new Upstream(
        /* id= */ "",
        origin == null ? source.clusterId() : origin.clusterId(),
        (origin == null ? target.scope() : origin.scope()).prefix(),
        checkpoint.key(),
        checkpoint.link().isKnown() ? checkpoint.link().text() : connectors.link(),
        /* baseRevision= */ 0);
  }
}
