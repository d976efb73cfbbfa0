package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.RoleRecord.Branch;

/**
 * The reference point for comparing a cluster with the primary. It decides which of the differing
 * keys hold writes that the primary never had. Immutable.
 *
 * @param primaryRevision the revision of the primary to compare with, or 0 for the current one
 * @param branch the point at which the primary was promoted in place of this cluster, or null if it
 *     was not, or if its copy was incomplete
 * @param history whether this cluster still has the history up to the branch point. A cluster that
 *     was restored from a backup reuses revision numbers, so a low mod revision alone does not
 *     prove that the primary once had the value
 * @param deletions which of the keys that only the primary has were deleted in this cluster
 */
public record Baseline(long primaryRevision, Branch branch, History history, Deletions deletions) {
  /** Treats every key that the cluster has, and that differs from the primary, as diverged. */
  public static final Baseline NONE = new Baseline(0, null, History.UNKNOWN, Deletions.NONE);

  /** What is known about the history of a former primary. */
  public enum History {
    INTACT,
    /** It has applied nothing since the switch, but keys with a lease record were written again. */
    REJOINING,
    UNKNOWN,
    RESTORED
  }

  /** What to do with a key that differs before it is overwritten. */
  public enum Verdict {
    /** The primary never had this write. Overwriting it needs consent, and it is saved first. */
    DIVERGED,
    /**
     * The key was either deleted here, or never got here. Creating it needs consent, but it is
     * saved like a superseded value, so that loading the rescue file does not delete it by default.
     */
    POSSIBLY_DELETED,
    /** The primary has most likely replaced this value. It is saved in case it has not. */
    SUPERSEDED,
    /** Overwriting the key loses nothing, so it is not saved. */
    EXPENDABLE;

    /** Returns whether the operator must agree before the key is overwritten. */
    public boolean needsConsent() {
      return this == DIVERGED || this == POSSIBLY_DELETED;
    }
  }

  /** Returns the baseline for a cluster that is to become a copy of a primary. */
  static Baseline between(ClusterState primary, ClusterState other) {
    boolean standby = other.isStandbyOf(primary) && !other.hasSameIdAs(primary);
    if (standby && other.isAheadOf(primary)) {
      return afterRestore(primary, other);
    }
    Deletions deletions = Deletions.between(primary, other, false);
    if (standby
        && other.isRejoining()
        && primary.record() != null
        && primary.record().branch().promotedAt() == other.upstream().baseRevision()) {
      return new Baseline(0, primary.record().branch(), History.REJOINING, deletions);
    }
    if (primary.hasReplaced(other) && !primary.record().branch().incomplete()) {

      return new Baseline(0, primary.record().branch(), historyOf(other, primary), deletions);
    }
    return new Baseline(
        standby ? other.checkpoint().revision() : 0, null, History.UNKNOWN, deletions);
  }

  private static History historyOf(ClusterState former, ClusterState primary) {
    Branch branch = primary.record().branch();
    if (branch.restored() || former.revision() < branch.revision() || former.hasMovedRecord()) {
      return History.RESTORED;
    }
    return former.wasDemotedFor(primary) ? History.INTACT : History.UNKNOWN;
  }

  /** Returns the baseline for a cluster that has history which the primary has lost. */
  static Baseline afterRestore(ClusterState primary, ClusterState other) {
    return new Baseline(0, null, History.UNKNOWN, Deletions.between(primary, other, true));
  }

  /** Returns the baseline of a standby that has applied further revisions of the primary. */
  public Baseline advancedBy(long revisions) {
    long revision = Math.max(0, primaryRevision + revisions);
    return new Baseline(revision, null, History.UNKNOWN, deletions.advancedTo(revision));
  }

  /**
   * Classifies a key that differs. {@link Verdict#SUPERSEDED} is provisional, and {@link
   * #verdictAfter} decides.
   *
   * @param key the name of the key in this cluster
   * @param atPrimary the key at the primary, or null if it does not exist there
   * @param here the key in this cluster, or null if it does not exist here
   */
  public Verdict classify(ByteString key, Page.Item atPrimary, Page.Item here) {
    if (here == null) {
      return deletions.classify(key, atPrimary);
    }
    if (branch == null) {
      return Verdict.DIVERGED;
    }
    boolean unchangedAtPrimary = atPrimary != null && atPrimary.revision() <= branch.promotedAt();
    if (unchangedAtPrimary || here.revision() > branch.revision()) {
      return Verdict.DIVERGED;
    }
    return history == History.INTACT ? Verdict.EXPENDABLE : Verdict.SUPERSEDED;
  }

  /** Returns the final verdict on a value that was looked up in the primary at its promotion. */
  public Verdict verdictAfter(Deletions.Proof proof) {
    return switch (proof) {
      case EXISTED -> Verdict.SUPERSEDED;
      case ABSENT -> Verdict.DIVERGED;
      case UNREADABLE -> history == History.RESTORED ? Verdict.DIVERGED : Verdict.SUPERSEDED;
    };
  }
}
