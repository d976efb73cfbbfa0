/**
 * Applies log entries to a target cluster. {@link EtcdApplier} does so exactly once, and {@link
 * StandbyApplier} lets several replicas share that work.
 *
 * <p>{@link EntryDecoder} turns an entry into changes, and {@link PendingEntries} batches the
 * changes of consecutive entries into one transaction. {@link MergePolicy} decides whether a batch
 * may change a key twice. {@link RevisionApplier} writes the batch, and applies an entry that is
 * too large for the target in {@link EntrySteps}. Snapshot chunks take another path: {@link
 * SnapshotGuard} checks that the snapshot may overwrite the target, and {@link
 * SnapshotChunkApplier} writes the keys that differ. {@link BackupAdoption} handles a target that
 * was restored from a backup of the source, and {@link SinkReadiness} reports how ready the target
 * is for a promotion. A {@link CheckpointPoller} stands in for the applier until a record names the
 * log.
 *
 * <p>{@link OldKeyRewriter} writes the old keys of a bumped standby again while replication runs,
 * so that a promotion need not. It works at its {@link RewritePace} and within its {@link
 * SpaceBudget}. {@link SinkRewriter} connects it to a sink.
 */
package io.picsou.etcd.replication.apply;
