package io.picsou.standby.planner;

import io.picsou.etcd.replication.records.RoleRecord;

/**
 * One action of a plan. A step that writes a role record does so only if no other command has
 * written one since the observation.
 */
public sealed interface Step {
  /** One of the two clusters of an {@link Observation}. */
  enum Side {
    SOURCE,
    TARGET
  }

  /**
   * Finds the diverged writes of one cluster without changing anything. The request is then planned
   * again with the result.
   */
  record Compare(Side side, Baseline baseline) implements Step {}

  /**
   * Compares the target with the source as it was at the end of its promotion, without changing
   * anything. The request is then planned again with the {@link Equality}.
   */
  record ProveEquality(long promotedAt) implements Step {}

  /**
   * Asks the workers whether they would accept the connectors. Changes nothing.
   *
   * @param sourceSide the side that the connectors read from
   */
  record Validate(Side sourceSide) implements Step {}

  /**
   * Reads the keys of both clusters while clients still write, so that later steps need only their
   * changes. Changes nothing, and no check depends on it.
   */
  record ReadAhead() implements Step {}

  /** Asks an operator at a terminal whether to promote. Changes nothing. */
  record Confirm() implements Step {}

  /**
   * Writes a role record.
   *
   * @param fence whether to fence the cluster's checkpoint in the same transaction
   */
  record WriteRecord(Side side, RoleRecord record, boolean fence) implements Step {}

  /** Removes the pair's connectors from all reachable workers. */
  record RemoveConnectors() implements Step {}

  /**
   * Registers the connectors of a new link in the stopped state. After a {@link Rejoin}, they read
   * the log that the promotion has begun. Otherwise a new log begins now.
   */
  record CreateConnectors() implements Step {}

  /**
   * Saves what the copy will overwrite in the target. Then writes the standby's record and an empty
   * checkpoint, so that any later write to the target is a foreign write.
   *
   * @param consented whether the step may continue if it finds diverged writes
   */
  record Seed(RoleRecord record, Baseline baseline, boolean consented) implements Step {}

  /**
   * Turns an old primary into a complete standby. The first transaction writes the record, and a
   * checkpoint at the end of the source's promotion. Further ones replace its leases by lease
   * records. The target {@link ClusterState#isRejoining} until {@link FinishRejoin}.
   */
  record Rejoin(RoleRecord record) implements Step {}

  /** Writes the standby's record with the new link, if any. Only then may replication start. */
  record FinishRejoin(RoleRecord record) implements Step {}

  /**
   * Registers missing connectors again, updates the others, and starts those that are stopped or
   * have failed.
   */
  record ResumeConnectors() implements Step {}

  /** Waits until the target has everything that the source had when this step began. */
  record AwaitCopy() implements Step {}

  /** Waits until clients have stopped writing to the source, and the target equals it. */
  record AwaitLastWrites() implements Step {}

  /** Applies the entries that are still in transit. The request is then planned again. */
  record Drain() implements Step {}

  /**
   * Fences the target's checkpoint and writes the record, with the checkpoint's revision as the
   * branch point.
   *
   * @param requiresComplete whether the copy must still be complete at that moment
   */
  record Fence(RoleRecord record, boolean requiresComplete) implements Step {}

  /** Fails unless the source still equals the fenced target. Changes nothing. */
  record VerifySource() implements Step {}

  /**
   * Prepares the target for clients, and records it as the primary. In a switch with connectors,
   * the same transaction begins the log of the reverse link.
   */
  record FinishPromotion() implements Step {}
}
