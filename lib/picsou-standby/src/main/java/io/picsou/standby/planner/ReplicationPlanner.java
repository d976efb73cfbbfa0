package io.picsou.standby.planner;

import static io.picsou.standby.planner.ClusterState.NO_LINK;

import io.picsou.etcd.replication.records.Ancestry;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.RoleRecord.Upstream;
import io.picsou.standby.planner.ClusterState.Access;
import io.picsou.standby.planner.Request.Consent;
import io.picsou.standby.planner.Request.Trigger;
import io.picsou.standby.planner.Step.Side;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Plans replication from a source to a target: first whether data may flow in that direction, then
 * whether to resume from the checkpoint, to continue from a planned switch, or to make a new copy.
 */
final class ReplicationPlanner {

  private final Observation observed;
  private final Request.Replicate request;
  private final ClusterState source;
  private final ClusterState target;
  private final Connectors connectors;

  /** Whether the request exchanges the roles of a pair without a promotion. */
  private final boolean reversesDirection;

  /** Whether the target is a standby of the source already. */
  private final boolean targetFollowsSource;

  /** The promotions of the target that the operator gives up. */
  private final List<Promotion> discarded;

  private final boolean discardsPromotion;

  ReplicationPlanner(Observation observed, Request.Replicate request) {
    this.observed = observed;
    this.request = request;
    this.source = observed.source();
    this.target = observed.target().unlessCloneOf(source);
    this.connectors = observed.forward();
    this.reversesDirection = source.isStandbyOf(target);
    this.targetFollowsSource = !reversesDirection && target.hasOwnCheckpoint() && readsSameKeys();
    this.discarded =
        target.promotedRanges().stream()
            .filter(this::isDiscarded)
            .map(RoleRecord::promotion)
            .toList();
    this.discardsPromotion = !discarded.isEmpty();
  }

  private boolean isDiscarded(RoleRecord promoted) {
    long consent = request.discardedEpoch();
    return consent == source.consentFor(observed.target(), promoted)
        || consent == promoted.promotion().id();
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
    for (RoleRecord promoted : target.promotedRanges()) {
      if (!isDiscarded(promoted) && !isSuperseded(promoted)) {
        return Plan.refuse(reasonToKeep(promoted), promoted);
      }
    }
    refusal = checkSource();
    if (refusal != null) {
      return Plan.refuse(refusal);
    }
    if (mayRejoin() && observed.equality() != Equality.UNPROVEN) {
      long promotedAt = source.record().branch().promotedAt();
      return observed.equality() == Equality.PROVEN
          ? rejoin(promotedAt)
          : Plan.of(new Step.ProveEquality(promotedAt));
    }
    if (target.isRejoining() || !canResume()) {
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

  /** Returns a refusal if the roles are unclear or point the other way, and otherwise null. */
  private Refusal checkDirection() {
    if (target.access() == Access.HIDDEN) {
      return Refusal.TARGET_HIDDEN;
    }
    if (source.role() == Role.PROMOTING) {
      return Refusal.SOURCE_PROMOTING;
    }
    if (reversesDirection && (source.epoch() > 0 || observed.reverse().areComplete())) {
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (reversesDirection
        && source.record() != null
        && !source.scope().contains(source.record().scope())) {
      // Reversing a part of the keys would end the replication of the others.
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (connectors.areManaged() && source.hasOwnCheckpoint() && !source.follows(target)) {
      // The source is the standby of this pair, and its primary was rebuilt.
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    if (reversesDirection && source.checkpoint().isIncomplete()) {
      return Refusal.SOURCE_INCOMPLETE;
    }
    return null;
  }

  /** A demotion for some of the keys says nothing about the primary of the others. */
  private boolean isSuperseded(RoleRecord promoted) {
    return source.records().stream()
        .filter(each ->
            each.role() != Role.DEMOTED
                || each.scope().contains(promoted.scope())
                || each.scope().contains(source.scope()))
        .anyMatch(each -> each.supersedes(promoted));
  }

  private Refusal reasonToKeep(RoleRecord promoted) {
    if (!promoted.equals(target.record()) || !target.isPromoted()) {
      return Refusal.RANGE_IS_PRIMARY;
    }
    boolean rival =
        source.isPromoted()
            && source.isInPairWith(target)
            && !target.supersedes(source)
            && !source.isCloneOf(target);
    return rival ? Refusal.SPLIT_BRAIN : Refusal.TARGET_IS_PRIMARY;
  }

  /** Returns a refusal if the source is not the primary for all of the keys, and otherwise null. */
  private Refusal checkSource() {
    if (source.role() == Role.DEMOTED && !targetFollowsSource && !discardsPromotion) {
      return Refusal.SOURCE_NOT_PRIMARY;
    }
    boolean takesOver =
        source.hasReplaced(target) || (!target.promotedRanges().isEmpty() && !discardsPromotion);
    return takesOver && !source.record().scope().contains(source.scope())
        ? Refusal.WIDER_SCOPE
        : null;
  }

  private boolean canResume() {
    boolean sameScope =
        target.upstream().equals(Upstream.NONE) || target.record().scope().isSameAs(target.scope());
    return targetFollowsSource
        && sameScope
        && target.promotedRanges().isEmpty()
        && request.trigger() != Trigger.NEW_COPY
        && !sourceWasRestored()
        && !sourceIsOutdated()
        && (!connectors.areManaged() || connectors.restorable() || connectorsMatchCheckpoint());
  }

  /**
   * Returns whether the registered connectors are those that wrote the checkpoint. Each link
   * numbers its entries from 1, so no other link can resume from it.
   */
  private boolean connectorsMatchCheckpoint() {

    return connectors.areComplete()
        && !connectors.replacing()
        && target.wasFilledBy(connectors.link());
  }

  private boolean sourceWasRestored() {
    return targetFollowsSource
        && (request.trigger() == Trigger.SOURCE_RESTORED || target.isAheadOf(source));
  }

  private boolean sourceIsOutdated() {
    return !discardsPromotion && target.hasLaterHistoryThan(source);
  }

  private Plan resume() {
    List<Step> steps = new ArrayList<>();
    if (connectors.areManaged()) {
      steps.add(new Step.Validate(Side.SOURCE));
    }
    recordSource(steps);
    RoleRecord standby =
        connectors.restorable()
            ? standbyRecord(target.recordedLink().text(), target.recordedLink().baseRevision())
            : standbyRecord(connectors.link(), connectors.baseRevision());
    if (source.access() == Access.HIDDEN && target.record() != null) {
      // A user with more permissions may have recorded what this one cannot see.
      standby = withDiscarded(target.record(), target.ancestry());
    }
    if (!standby.equals(target.record())) {
      steps.add(new Step.WriteRecord(Side.TARGET, standby, false));
    }
    if (connectors.areManaged()) {
      steps.add(new Step.ResumeConnectors());
      steps.add(new Step.AwaitCopy());
    }
    return Plan.of(steps);
  }

  /**
   * Returns whether the records show that a planned switch has moved these keys from the target to
   * the source, and that nothing was replicated since.
   */
  private boolean mayRejoin() {
    if (source.role() != Role.PRIMARY
        || !hasRecordOfSameKeys(source)
        || !hasRecordOfSameKeys(target)
        || !target.promotedRanges().isEmpty()) {
      return false;
    }
    long promotedAt = source.record().branch().promotedAt();
    if (target.isRejoining()) {
      return (request.trigger() == Trigger.START || request.trigger() == Trigger.CATCH_UP)
          && targetFollowsSource
          && target.upstream().baseRevision() == promotedAt
          && !sourceWasRestored()
          && !sourceIsOutdated();
    }
    return request.trigger() == Trigger.START
        && promotedAt > 0
        && Baseline.between(source, target).history() == Baseline.History.INTACT
        && !sourceIsOutdated();
  }

  private static boolean hasRecordOfSameKeys(ClusterState cluster) {
    return cluster.record() != null && cluster.record().scope().isSameAs(cluster.scope());
  }

  /** The target rejoins before any connector changes, because its leases expire until then. */
  private Plan rejoin(long promotedAt) {
    List<Step> steps = new ArrayList<>();
    if (connectors.areManaged()) {
      steps.add(new Step.Validate(Side.SOURCE));
    }
    recordSource(steps);
    steps.add(new Step.Rejoin(standbyRecord(NO_LINK, promotedAt)));
    Step finish = new Step.FinishRejoin(standbyRecord("", 0));
    steps.addAll(
        connectors.areManaged()
            ? List.of(
                new Step.RemoveConnectors(),
                new Step.CreateConnectors(),
                finish,
                new Step.ResumeConnectors(),
                new Step.AwaitCopy())
            : List.of(finish));
    return Plan.of(steps);
  }

  private Plan newCopy() {
    if (request.trigger() == Trigger.CATCH_UP) {
      return Plan.refuse(Refusal.SOURCE_OUTDATED);
    }
    if (request.consent() != Consent.REPLACE && !discardsPromotion) {
      if (isMirroredFromElsewhere()) {
        return Plan.refuse(Refusal.OTHER_UPSTREAM);
      }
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

  /** Returns whether the target follows a third cluster, which explains any later history in it. */
  private boolean isMirroredFromElsewhere() {
    Checkpoint checkpoint = target.checkpoint();
    return checkpoint != null
        && checkpoint.origin() != null
        && !targetFollowsSource
        && !reversesDirection
        && Collections.disjoint(checkpoint.origin().addresses(), source.addresses());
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
    return sourceWasRestored() || (targetFollowsSource && sourceIsOutdated())
        ? Baseline.afterRestore(source, target)
        : Baseline.between(source, observed.target());
  }

  private List<Step> seed() {
    List<Step> steps = new ArrayList<>();
    if (connectors.areManaged()) {
      steps.add(new Step.Validate(Side.SOURCE));
    }
    recordSource(steps);
    if (connectors.areManaged()) {
      steps.add(new Step.RemoveConnectors());
      if (target.hasOwnCheckpoint() && !target.checkpoint().link().isKnown()) {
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

    if (source.access() != Access.WRITABLE || source.followsOtherThan(target)) {
      return present;
    }
    boolean recorded =
        source.role() == Role.PRIMARY
            && discarded.stream().allMatch(source.ancestry()::hasDiscarded);
    if (discardsPromotion && !recorded) {
      // The source is promoted in turn, so that the discarded side cannot overwrite it unasked.
      String id = present == null ? observed.newId('a') : present.id();
      String pair = (present == null ? target.record() : present).pair();
      Promotion promotion = observed.newPromotion(id);
      return RoleRecord.of(pair, id, promotion.epoch(), Role.PRIMARY, source.scope())
          .withAncestry(
              source.clusterId(), source.ancestryOfData().then(promotion).discarding(discarded))
          .withBranch(new Branch(0, 0, source.revision(), false))
          .withStandby();
    }
    if (present == null) {
      return RoleRecord.of(pair(), observed.newId('a'), 0, Role.PRIMARY, source.scope())
          .withAncestry(source.clusterId(), Ancestry.NONE)
          .withStandby();
    }
    if (present.role() == Role.DEMOTED) {
      return present;
    }
    return present
        .withAncestry(source.clusterId(), source.ancestryOfData())
        .withRole(Role.PRIMARY)
        .withScope(source.scope())
        .withStandby();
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
    // A clone must not keep the ID of the cluster that its backup came from.
    boolean needsId =
        target.record() == null || target.hasMovedRecord() || observed.target().hasSameIdAs(source);
    RoleRecord standby =
        RoleRecord.of(
                primary == null ? pair() : primary.pair(),
                needsId ? observed.newId('b') : target.id(),
                primary == null ? 0 : primary.epoch(),
                Role.STANDBY,
                target.scope())
            .withUpstream(upstream);
    boolean rewritten = primary != null && !primary.equals(source.record());
    return withDiscarded(standby, rewritten ? primary.ancestry() : source.ancestryOfData());
  }

  /**
   * Adds an ancestry, with all epochs that consent was given for, to the record of the target. Its
   * later promotions skip these epochs, so a service that keeps its option cannot discard them.
   */
  private RoleRecord withDiscarded(RoleRecord standby, Ancestry inherited) {
    Ancestry ancestry = inherited.discarding(target.discarded()).discarding(discarded);
    long consent = request.discardedEpoch();
    if (Promotion.isEpoch(consent)
        && consent > Math.max(standby.epoch(), ancestry.lastDiscardedEpoch())) {
      ancestry = ancestry.discarding(List.of(new Promotion(consent, standby.id(), 0)));
    }
    return standby.withAncestry(target.clusterId(), ancestry);
  }
}
