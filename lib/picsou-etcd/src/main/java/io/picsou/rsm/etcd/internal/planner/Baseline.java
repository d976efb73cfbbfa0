package io.picsou.rsm.etcd.internal.planner;

import io.picsou.rsm.etcd.internal.records.RoleRecord.Branch;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.keys.Page;

/**
 * Decides which keys of a cluster hold writes that the primary never had. Immutable.
 *
 * @param primaryRevision the revision of the primary to compare with; 0 for the current one
 * @param branch where the primary left this cluster's history; null if it never shared it
 * @param provenHistory whether the cluster certainly still has that history. A cluster that was
 *     restored from a backup reuses revisions, so they do not prove what the primary once had
 */
public record Baseline(long primaryRevision, Branch branch, boolean provenHistory) {
  /** Every key that differs from the primary is diverged. */
  public static final Baseline NONE = new Baseline(0, null, false);

  /** What to do with a key that differs before it is overwritten. */
  public enum Verdict {
    /** The primary never had this write. It needs consent and is saved. */
    DIVERGED,
    /** The primary has most likely replaced this value. It is saved in case it has not. */
    SUPERSEDED,
    /** Nothing is lost. */
    EXPENDABLE
  }

  /** The baseline for a cluster that is to become a copy of a primary. */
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
   * @param atPrimary null if the primary lacks the key
   * @param here null if this cluster lacks the key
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
