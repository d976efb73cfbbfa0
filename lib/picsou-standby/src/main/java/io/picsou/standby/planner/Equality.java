package io.picsou.standby.planner;

/** Whether an old primary has the keys that its successor had at the end of its promotion. */
public enum Equality {
  /** {@link Step.ProveEquality} has not run. */
  UNCHECKED,
  /** They differ only by expired leases, and replication can continue from the promotion. */
  PROVEN,
  /** The keys differ, or the revisions since the promotion cannot be replicated. */
  UNPROVEN
}
