package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Branch;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.RoleRecord.Upstream;
import io.picsou.standby.planner.Baseline.Verdict;
import io.picsou.standby.planner.Checkpoint.Completeness;
import java.util.List;

/**
 * Decides whether a key that only the primary has was deleted in another cluster, or never got
 * there. A deletion leaves no trace, but a key that the primary created while both shared their
 * history must once have been in both. Immutable.
 *
 * @param keys the keys that the clusters have shared
 * @param certainUpTo the other cluster had every key that the primary created up to this revision
 * @param possibleUpTo it had no key that the primary created after this revision
 * @param proofRevision a revision of the other cluster at which a key must have existed for its
 *     deletion to be certain, or 0 if no proof is needed. A restore makes keys vanish as well
 * @param unfinishedCopy whether the other cluster may lack any key because it was never copied.
 *     Only the proof can then show a deletion
 */
public record Deletions(
    List<KeyIntervals> keys,
    long certainUpTo,
    long possibleUpTo,
    long proofRevision,
    boolean unfinishedCopy) {
  /** The clusters have no common history. */
  static final Deletions NONE = new Deletions(List.of(), 0, 0, 0, false);

  private static final long ANY = Long.MAX_VALUE;

  /** What the other cluster's history shows about a key at the proof revision. */
  public enum Proof {
    EXISTED,
    ABSENT,
    UNREADABLE
  }

  /**
   * Classifies a key of the primary that the other cluster lacks. If there is a proof revision,
   * {@link Verdict#DIVERGED} is provisional, and {@link #verdictAfter} decides.
   */
  Verdict classify(ByteString key, Page.Item atPrimary) {
    // A cluster deletes leased keys by itself once their clients have left.
    if (atPrimary.leased()
        || atPrimary.created() > Math.max(certainUpTo, possibleUpTo)
        || keys.stream().noneMatch(each -> each.contains(key))) {
      return Verdict.EXPENDABLE;
    }
    return atPrimary.created() <= certainUpTo ? Verdict.DIVERGED : Verdict.POSSIBLY_DELETED;
  }

  /** Returns the final verdict on a missing key that was looked up at the proof revision. */
  public Verdict verdictAfter(Proof proof) {
    if (proof == Proof.EXISTED) {
      return Verdict.DIVERGED;
    }
    if (!unfinishedCopy) {
      return Verdict.POSSIBLY_DELETED;
    }
    // An interrupted copy must be repeatable without consent.
    return proof == Proof.ABSENT ? Verdict.EXPENDABLE : Verdict.SUPERSEDED;
  }

  /**
   * Returns the rule for a cluster that is to become a copy of a primary.
   *
   * @param restored whether the primary has lost history since it was replicated to that cluster
   */
  static Deletions between(ClusterState primary, ClusterState other, boolean restored) {
    if (other.role() == null && !primary.follows(other) && !primary.hasReplaced(other)) {
      // Nothing suggests that the cluster has ever had these keys.
      return NONE;
    }
    if (other.hasSameIdAs(primary)) {
      // One was restored from a backup of the other, so both use the same revisions up to then.
      return of(other, 0, other.revision());
    }
    if (other.records().size() > 1 && !other.record().scope().contains(other.scope())) {
      // The ranges have different histories.
      return of(other, 0, ANY);
    }
    return other.role() == Role.STANDBY && !primary.isStandbyOf(other)
        ? ofStandby(primary, other, restored)
        : ofFormerPrimary(primary, other);
  }

  private static Deletions ofStandby(ClusterState primary, ClusterState other, boolean restored) {
    Checkpoint checkpoint = other.checkpoint();
    if (!other.follows(primary)) {
      return of(other, 0, lastSharedRevision(primary, other));
    }
    String sourceId = other.upstream().id();
    if (primary.isInPairWith(other) && !sourceId.isEmpty() && !sourceId.equals(primary.id())) {
      // The primary was filled again from a third cluster, so even its old keys have new revisions.
      return of(other, 0, ANY);
    }
    long revision = checkpoint.revision();
    if (restored) {
      // The primary has used some of these revisions a second time.
      return of(other, 0, revision == 0 ? ANY : revision);
    }
    boolean exact =
        checkpoint.completeness() == Completeness.COMPLETE
            && (other.record() != null || other.hasOwnCheckpoint());
    return exact
        ? of(other, revision, 0)
        : new Deletions(sharedKeys(other), ANY, 0, checkpoint.writtenAt(), true);
  }

  private static Deletions ofFormerPrimary(ClusterState primary, ClusterState other) {
    if (primary.isStandbyOf(other)) {
      boolean wiped = other.role() == null && !primary.upstream().id().isEmpty();
      return wiped ? NONE : of(other, ANY, 0).ifProvenAt(primary.checkpoint().revision());
    }
    long shared = lastSharedRevision(primary, other);
    boolean whole = other.record() == null || !other.record().branch().incomplete();
    if (primary.hasReplaced(other)) {
      Branch branch = primary.record().branch();
      Deletions rule = of(other, branch.promotedAt(), 0);
      return other.wasDemotedFor(primary) ? rule : rule.ifProvenAt(branch.revision());
    }
    if (other.hasReplaced(primary)) {
      Branch branch = other.record().branch();
      boolean exact = branch.revision() > 0 && isStillPrimary(primary, other);
      return of(other, whole ? branch.revision() : 0, exact ? branch.revision() : shared)
          .ifProvenAt(branch.promotedAt());
    }
    return of(other, 0, shared);
  }

  /** Returns whether a cluster has kept its role since its standby was promoted, as in a drill. */
  private static boolean isStillPrimary(ClusterState primary, ClusterState promoted) {
    return primary.role() == Role.PRIMARY
        && primary.ancestry().promotions().equals(promoted.ancestry().parent().promotions())
        && (primary.epoch() > 0 || primary.record().upstream().equals(Upstream.NONE));
  }

  /** A cluster that never heard of the primary's promotion has had no key of a later revision. */
  private static long lastSharedRevision(ClusterState primary, ClusterState other) {
    RoleRecord record = primary.record();
    boolean bounded =
        primary.isPromoted()
            && record.branch().promotedAt() > 0
            && record.epoch() > other.ancestry().untracked()
            && !other.ancestry().includes(record.promotion())
            // The record of a standby is not updated while it follows its source.
            && (other.record() == null || !other.record().upstream().id().equals(record.id()));
    return bounded ? record.branch().promotedAt() : ANY;
  }

  private static Deletions of(ClusterState other, long certainUpTo, long possibleUpTo) {
    return new Deletions(sharedKeys(other), certainUpTo, possibleUpTo, 0, false);
  }

  private static List<KeyIntervals> sharedKeys(ClusterState other) {
    return other.record() == null
        ? List.of(other.scope().keys())
        : other.records().stream().map(each -> each.scope().keys()).toList();
  }

  /** Makes certainty depend on a proof at a revision, which is 0 if it is not known. */
  private Deletions ifProvenAt(long revision) {
    return new Deletions(
        keys,
        revision == 0 ? 0 : certainUpTo,
        Math.max(certainUpTo, possibleUpTo),
        revision,
        false);
  }

  /** Returns the rule for a standby that has applied further revisions. */
  Deletions advancedTo(long revision) {
    return certainUpTo == 0 || unfinishedCopy ? this : new Deletions(keys, revision, 0, 0, false);
  }
}
