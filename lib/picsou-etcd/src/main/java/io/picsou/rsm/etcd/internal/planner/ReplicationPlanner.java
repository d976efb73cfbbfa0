package io.picsou.rsm.etcd.internal.planner;

import io.picsou.rsm.etcd.internal.planner.ClusterState.Access;
import io.picsou.rsm.etcd.internal.planner.Request.Consent;
import io.picsou.rsm.etcd.internal.planner.Request.Trigger;
import io.picsou.rsm.etcd.internal.planner.Step.Side;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Upstream;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans replication from a source to a target: first whether data may flow in that direction, then
 * whether to resume from the checkpoint or to make a new copy.
 */
final class ReplicationPlanner {
  /** The recorded link of a standby whose connectors are gone. No link has this ID. */
  private static final String NO_LINK = "-";

  private final Observation observed;
  private final Request.Replicate request;
  private final ClusterState source;
  private final ClusterState target;
  private final Connectors connectors;

  /** Whether the request exchanges the roles of a pair without a promotion. */
  private final boolean reversesDirection;

  /** Whether the target is a standby of the source already. */
  private final boolean targetFollowsSource;

  /** Whether the operator gives up the promotion of the target. */
  private final boolean discardsPromotion;

  ReplicationPlanner(Observation observed, Request.Replicate request) {
    this.observed = observed;
    this.request = request;
    this.source = observed.source();
    this.target = observed.target().unlessCloneOf(source);
    this.connectors = observed.forward();
    this.reversesDirection = source.isStandbyOf(target);
    this.targetFollowsSource = !reversesDirection && target.hasOwnCheckpoint() && readsSameKeys();
    this.discardsPromotion = target.isPromoted() && request.discardedEpoch() == target.epoch();
  }

  private boolean readsSameKeys() {
    Checkpoint.Origin origin = target.checkpoint().origin();
    return target.followsForCertain(source)
        && (origin == null || origin.scope().isSameAs(source.scope()));
  }

  Plan plan() {
    Refusal refusal = checkDirection();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    if (!canResume()) {
      return newCopy();
    }
    if (request.consent() != Consent.REPLACE) {
      return resume();
    }
    // Deletions in the target leave no trace, so only a comparison shows that it is a true copy.
    if (observed.differences() == null) {
      return Plan.of(new Step.Compare(Side.TARGET, baseline()));
    }
    return observed.differences().isEmpty() ? resume() : newCopy();
  }

  /**
   * Returns a refusal if data must not flow from the source to the target, and otherwise null. Data
   * may not flow from a lower epoch into a promoted cluster, or from an incomplete copy back to its
   * origin.
   */
  private Refusal checkDirection() {
    if (source.role() == Role.PROMOTING) {
      return Refusal.SOURCE_PROMOTING;
    }
    if (reversesDirection && (source.epoch() > 0 || observed.reverse().areComplete())) {
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (connectors.areManaged() && source.hasOwnCheckpoint() && !source.follows(target)) {
      // The source is the standby of this pair, and its primary was rebuilt.
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (reversesDirection && source.checkpoint().isIncomplete()) {
      return Refusal.SOURCE_INCOMPLETE;
    }
    boolean samePair = source.isInPairWith(target);
    if (target.isPromoted()
        && !discardsPromotion
        && !(samePair && source.epoch() > target.epoch())) {
      boolean splitBrain = samePair && source.isPromoted() && source.epoch() == target.epoch();
      return splitBrain ? Refusal.SPLIT_BRAIN : Refusal.TARGET_IS_PRIMARY;
    }
    if (source.role() == Role.DEMOTED && !targetFollowsSource && !discardsPromotion) {
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (source.hasReplaced(target) && !source.record().scope().contains(source.scope())) {
      return Refusal.WIDER_SCOPE;
    }
    return null;
  }

  private boolean canResume() {
    boolean sameScope =
        target.upstream().equals(Upstream.NONE) || target.record().scope().isSameAs(target.scope());
    return targetFollowsSource
        && sameScope
        && request.trigger() != Trigger.NEW_COPY
        && !sourceWasRestored()
        && !sourceIsOutdated()
        && (!connectors.areManaged() || connectorsMatchCheckpoint());
  }

  /**
   * Returns whether the registered connectors are those that wrote the checkpoint. Each link
   * numbers its entries from 1, so no other link can resume from it.
   */
  private boolean connectorsMatchCheckpoint() {
    String recorded = target.upstream().link();
    return connectors.areComplete()
        && !connectors.replacing()
        && (recorded.isEmpty() || recorded.equals(connectors.link()));
  }

  private boolean sourceWasRestored() {
    return targetFollowsSource
        && (request.trigger() == Trigger.SOURCE_RESTORED || target.isAheadOf(source));
  }

  /** Returns whether the target holds data of a later epoch than the source knows. */
  private boolean sourceIsOutdated() {
    return source.access() != Access.HIDDEN
        && !discardsPromotion
        && target.epoch() > source.epoch();
  }

  private Plan resume() {
    List<Step> steps = new ArrayList<>();
    if (connectors.areManaged()) {
      steps.add(new Step.Validate(Side.SOURCE));
    }
    recordSource(steps);
    RoleRecord standby = standbyRecord(connectors.link(), connectors.baseRevision());
    boolean keepsRecord = source.access() == Access.HIDDEN && target.record() != null;
    if (!keepsRecord && !standby.equals(target.record())) {
      steps.add(new Step.WriteRecord(Side.TARGET, standby, false));
    }
    if (connectors.areManaged()) {
      steps.add(new Step.ResumeConnectors());
      steps.add(new Step.AwaitCopy());
    }
    return Plan.of(steps);
  }

  private Plan newCopy() {
    if (request.trigger() == Trigger.CATCH_UP) {
      return Plan.refuse(Refusal.SOURCE_OUTDATED);
    }
    if (request.consent() != Consent.REPLACE && !discardsPromotion) {
      // A mirror follows a restored source. Connectors wait for the operator's decision.
      if (sourceIsOutdated() || (connectors.areManaged() && sourceWasRestored())) {
        return Plan.refuse(Refusal.SOURCE_OUTDATED);
      }
      if (hasRecordOfOtherKeys(source) || hasRecordOfOtherKeys(target)) {
        return Plan.refuse(Refusal.OTHER_SCOPE);
      }
      if (target.checkpoint() != null && !targetFollowsSource && !reversesDirection) {
        return Plan.refuse(Refusal.OTHER_UPSTREAM);
      }
      if (reversesDirection && !source.hasOwnCheckpoint()) {
        return Plan.refuse(Refusal.SOURCE_NOT_PRIMARY);
      }
    }
    if (!isConsented()) {
      if (observed.differences() == null) {
        return Plan.of(new Step.Compare(Side.TARGET, baseline()));
      }
      if (observed.differences().diverged() > 0) {
        return Plan.refuse(Refusal.TARGET_DIVERGED);
      }
    }
    return Plan.of(seed());
  }

  private static boolean hasRecordOfOtherKeys(ClusterState cluster) {
    return cluster.record() != null && !cluster.record().scope().overlaps(cluster.scope());
  }

  /** Returns whether diverged writes in the target may be saved and overwritten. */
  private boolean isConsented() {
    if (request.consent() == Consent.REPLACE || discardsPromotion || sourceWasRestored()) {
      return true;
    }
    return request.consent() == Consent.LOST
        && source.isPromoted()
        && !source.record().branch().incomplete()
        && (target.record() == null || source.isInPairWith(target));
  }

  private Baseline baseline() {
    return sourceWasRestored() ? Baseline.NONE : Baseline.between(source, target);
  }

  private List<Step> seed() {
    List<Step> steps = new ArrayList<>();
    if (connectors.areManaged()) {
      steps.add(new Step.Validate(Side.SOURCE));
    }
    recordSource(steps);
    if (connectors.areManaged()) {
      steps.add(new Step.RemoveConnectors());
      if (target.hasOwnCheckpoint() && target.upstream().link().isEmpty()) {
        // If the plan is interrupted, the new link must not be resumed from the old checkpoint.
        steps.add(new Step.WriteRecord(Side.TARGET, standbyRecord(NO_LINK, 0), false));
      }
      steps.add(new Step.CreateConnectors());
    }
    steps.add(new Step.Seed(standbyRecord("", 0), baseline(), isConsented()));
    if (connectors.areManaged()) {
      steps.add(new Step.ResumeConnectors());
      steps.add(new Step.AwaitCopy());
    }
    return steps;
  }

  private void recordSource(List<Step> steps) {
    RoleRecord record = sourceRecord();
    if (record != null && !record.equals(source.record())) {
      steps.add(new Step.WriteRecord(Side.SOURCE, record, source.checkpoint() != null));
    }
  }

  /** Returns the record that the source has once the plan has run, or null if it has none. */
  private RoleRecord sourceRecord() {
    RoleRecord present = source.record();
    boolean followsThirdCluster = source.checkpoint() != null && !source.follows(target);
    if (source.access() != Access.WRITABLE || followsThirdCluster) {
      return present;
    }
    if (discardsPromotion) {
      String id = present == null ? observed.newId('a') : present.id();
      long epoch = Math.max(source.epoch(), target.epoch()) + 1;
      return RoleRecord.of(target.record().pair(), id, epoch, Role.PRIMARY, source.scope())
          .withStandby();
    }
    if (present == null) {
      return RoleRecord.of(pair(), observed.newId('a'), 0, Role.PRIMARY, source.scope())
          .withStandby();
    }
    if (present.role() == Role.DEMOTED) {
      return present;
    }
    return present.withRole(Role.PRIMARY).withScope(source.scope()).withStandby();
  }

  /** Returns the pair ID for a source that has no record. */
  private String pair() {
    return targetFollowsSource && target.record() != null
        ? target.record().pair()
        : observed.newId('c');
  }

  private RoleRecord standbyRecord(String link, long baseRevision) {
    RoleRecord primary = sourceRecord();
    Upstream upstream =
        new Upstream(
            primary == null ? "" : primary.id(),
            source.clusterId(),
            source.scope().prefix(),
            target.checkpointKey(),
            link,
            baseRevision);
    return RoleRecord.of(
            primary == null ? pair() : primary.pair(),
            target.record() == null ? observed.newId('b') : target.id(),
            primary == null ? 0 : primary.epoch(),
            Role.STANDBY,
            target.scope())
        .withUpstream(upstream);
  }
}
