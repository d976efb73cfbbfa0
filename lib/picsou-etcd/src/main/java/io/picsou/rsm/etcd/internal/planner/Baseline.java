package io.picsou.rsm.etcd.internal.planner;

import io.picsou.rsm.etcd.internal.records.RoleRecord.Branch;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.keys.Page;

/**
 * The reference point for comparing a cluster with the primary. It decides which of the differing
 * keys hold writes that the primary never had. Immutable.
 *
 * @param primaryRevision the revision of the primary to compare with, or 0 for the current one
 * @param branch the point at which the primary was promoted in place of this cluster, or null if it
 *     was not, or if its copy was incomplete
 * @param provenHistory whether this cluster is known to still have the history up to the branch
 *     point. A cluster that was restored from a backup reuses revision numbers, so a low mod
 *     revision alone does not prove that the primary once had the value
 */
public record Baseline(long primaryRevision, Branch branch, boolean provenHistory) {
  /** Treats every key of the cluster that differs from the primary as diverged. */
  public static final Baseline NONE = new Baseline(0, null, false);

  /** What to do with a key that differs before it is overwritten. */
  public enum Verdict {
    /** The primary never had this write. Overwriting it needs consent, and it is saved first. */
    DIVERGED,
    /** The primary has most likely replaced this value. It is saved in case it has not. */
    SUPERSEDED,
    /** Overwriting the key loses nothing, so it is not saved. */
    EXPENDABLE
  }

  /** Returns the baseline for a cluster that is to become a copy of a primary. */
  static Baseline between(ClusterState primary, ClusterState other) {
    if (primary.hasReplaced(other) && !primary.record().branch().incomplete()) {
      boolean demoted = other.role() == Role.DEMOTED && other.epoch() == primary.epoch();
      return new Baseline(0, primary.record().branch(), demoted);
    }
    if (other.isStandbyOf(primary) && !other.isAheadOf(primary)) {
      return new Baseline(other.checkpoint().revision(), null, false);
    }
    return NONE;
  }

  /**
   * Classifies a key that differs.
   *
   * @param atPrimary the key at the primary, or null if it does not exist there
   * @param here the key in this cluster, or null if it does not exist here
   */
  public Verdict classify(Page.Item atPrimary, Page.Item here) {
    if (branch == null) {
      return here == null ? Verdict.EXPENDABLE : Verdict.DIVERGED;
    }
    boolean unchangedAtPrimary = atPrimary != null && atPrimary.revision() <= branch.promotedAt();
    if (here == null) {
      // The old primary deletes leased keys by itself once its clients have left.
      return unchangedAtPrimary && !atPrimary.leased() ? Verdict.DIVERGED : Verdict.EXPENDABLE;
    }
    if (unchangedAtPrimary || here.revision() > branch.revision()) {
      return Verdict.DIVERGED;
    }
    return provenHistory ? Verdict.EXPENDABLE : Verdict.SUPERSEDED;
  }
}
