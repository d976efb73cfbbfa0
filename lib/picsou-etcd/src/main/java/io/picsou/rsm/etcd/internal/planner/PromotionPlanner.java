package io.picsou.rsm.etcd.internal.planner;

import io.picsou.rsm.etcd.internal.planner.ClusterState.Access;
import io.picsou.rsm.etcd.internal.planner.Connectors.Presence;
import io.picsou.rsm.etcd.internal.planner.Step.Side;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Branch;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Upstream;
import java.util.ArrayList;
import java.util.List;

/** Plans the promotion of the target. A promotion never deletes or overwrites a client's key. */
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
    Refusal refusal = checkEpochs();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    if (isPrimaryOfSource()) {
      return Plan.of();
    }
    if (target.role() == Role.PRIMARY) {
      return confirmPrimary();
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
      boolean laterEpoch = source.access() != Access.HIDDEN && target.epoch() > source.epoch();
      if (laterEpoch || target.isAheadOf(source)) {
        return Plan.refuse(Refusal.SOURCE_OUTDATED);
      }
      promoting = promotingRecord(false);
      if (connectors.areManaged()) {
        steps.add(new Step.Validate(Side.TARGET));
      }
      if (connectors.areComplete() && linkMatchesCheckpoint()) {
        steps.add(new Step.ResumeConnectors());
      }
      steps.addAll(
          List.of(
              new Step.Confirm(), new Step.AwaitLastWrites(), new Step.Fence(promoting, false)));
    }
    steps.add(new Step.VerifySource());
    demoteSource(promoting, steps);
    steps.add(new Step.FinishPromotion());
    return Plan.of(steps);
  }

  /**
   * Returns whether the source is already a standby of the target. The target may still hold an
   * obsolete checkpoint from the time before the direction was reversed.
   */
  private boolean isPrimaryOfSource() {
    if (target.role() == Role.STANDBY && target.epoch() > source.epoch()) {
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
  private Plan confirmPrimary() {
    if (observed.differences() == null) {
      return Plan.of(new Step.Compare(Side.SOURCE, Baseline.between(target, source)));
    }
    return observed.differences().diverged() > 0 ? Plan.refuse(Refusal.SOURCE_DIVERGED) : Plan.of();
  }

  private void demoteSource(RoleRecord promoting, List<Step> steps) {
    if (source.access() == Access.WRITABLE && source.checkpoint() == null) {
      String id = source.record() == null ? observed.newId('a') : source.id();
      RoleRecord demoted =
          RoleRecord.of(promoting.pair(), id, promoting.epoch(), Role.DEMOTED, source.scope());
      if (!demoted.equals(source.record())) {
        steps.add(new Step.WriteRecord(Side.SOURCE, demoted, false));
      }
    }
  }

  /** Plans a promotion without the source. Writes that the source has not yet sent are lost. */
  Plan withoutSource(boolean allowIncomplete) {
    Refusal refusal = checkEpochs();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    if (isPrimaryOfSource()) {
      return Plan.of();
    }
    if (target.role() == null) {
      return Plan.refuse(Refusal.NOT_A_STANDBY);
    }
    List<Step> steps = new ArrayList<>();
    if (target.role() == Role.STANDBY) {
      if (connectors.areManaged() && target.checkpoint() != null && !target.hasOwnCheckpoint()) {
        return Plan.refuse(Refusal.NOT_A_STANDBY);
      }
      if (connectors.atTarget() == Presence.UNREACHABLE && !allowIncomplete) {
        return Plan.refuse(Refusal.CANNOT_DRAIN);
      }
      if (!observed.drained() && canDrain()) {
        return Plan.of(new Step.Drain());
      }
      boolean incomplete =
          target.checkpoint() == null
              || target.checkpoint().isIncomplete()
              || connectors.replacing();
      if (incomplete && !allowIncomplete) {
        return Plan.refuse(Refusal.TARGET_INCOMPLETE);
      }
      steps.addAll(
          List.of(new Step.Confirm(), new Step.Fence(promotingRecord(incomplete), !incomplete)));
    }
    if (target.role() == Role.STANDBY || target.role() == Role.PROMOTING) {
      steps.add(new Step.FinishPromotion());
    } else if (target.role() == Role.DEMOTED || mayHaveBeenReplaced()) {
      RoleRecord old = target.record();
      RoleRecord primary =
          RoleRecord.of(old.pair(), old.id(), nextEpoch(), Role.PRIMARY, old.scope());
      steps.addAll(List.of(new Step.Confirm(), new Step.WriteRecord(Side.TARGET, primary, false)));
    }
    if (!steps.isEmpty() && connectors.exist()) {
      steps.add(new Step.RemoveConnectors());
    }
    return Plan.of(steps);
  }

  private boolean canDrain() {
    if (target.checkpoint() == null || !connectors.areManaged()) {
      return target.checkpoint() != null;
    }
    // The topics of a source that was wiped may hold a snapshot that deletes every key.
    boolean wiped = source.isReachable() && !target.followsForCertain(source);
    return !wiped && connectors.atTarget() == Presence.BOTH && linkMatchesCheckpoint();
  }

  private boolean linkMatchesCheckpoint() {
    String recorded = target.upstream().link();
    return recorded.isEmpty() || recorded.equals(connectors.link());
  }

  /**
   * Returns whether the standby of this primary may have been promoted unnoticed. The primary then
   * takes the same next epoch, so that the split brain is detected when both clusters answer again.
   */
  private boolean mayHaveBeenReplaced() {
    return !source.isReachable() && target.record().hasStandby();
  }

  /**
   * Returns a refusal if the source was promoted and the target lacks its history, and otherwise
   * null.
   */
  private Refusal checkEpochs() {
    if (!source.isPromoted() || target.follows(source) || target.epoch() > source.epoch()) {
      return null;
    }
    boolean splitBrain = target.isPromoted() && target.epoch() == source.epoch();
    return splitBrain ? Refusal.SPLIT_BRAIN : Refusal.SOURCE_IS_PRIMARY;
  }

  private long nextEpoch() {
    return Math.max(source.epoch(), target.epoch()) + 1;
  }

  private RoleRecord promotingRecord(boolean incomplete) {
    RoleRecord old = target.record();
    String pair = old == null ? observed.newId('c') : old.pair();
    String id = old == null ? observed.newId('b') : old.id();
    return RoleRecord.of(pair, id, nextEpoch(), Role.PROMOTING, target.scope())
        .withUpstream(upstream())
        .withBranch(new Branch(0, 0, 0, incomplete));
  }

  /**
   * Returns the source in the target's role record. If none is recorded, it is derived from the
   * checkpoint.
   */
  private Upstream upstream() {
    if (!target.upstream().equals(Upstream.NONE)) {
      return target.upstream();
    }
    Checkpoint checkpoint = target.checkpoint();
    Checkpoint.Origin origin = checkpoint.origin();
    return new Upstream(
        "",
        origin == null ? source.clusterId() : origin.clusterId(),
        (origin == null ? target.scope() : origin.scope()).prefix(),
        checkpoint.key(),
        connectors.link(),
        0);
  }
}
