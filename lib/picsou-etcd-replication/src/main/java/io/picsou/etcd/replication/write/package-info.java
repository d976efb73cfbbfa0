/**
 * Writes to a target cluster exactly once, for both sinks and mirrors.
 *
 * <p>The caller collects puts and deletes in a {@link ChangeSet}, or lets a {@link RangeDiff}
 * compute them from a comparison. {@link CheckpointedWriter} commits them in one transaction with a
 * compare-and-swap of the checkpoint, which makes retries safe and fences other writers. {@link
 * GuardedTransactions} and {@link BatchSizeLimit} let that transaction be large. {@link
 * ForeignWriteDetector} reports what other clients have written between those transactions, and
 * {@link ConflictScanCheckpoint} stores how far it has checked, so that the next writer can resume.
 * What to do about a foreign write is left to the caller.
 */
package io.picsou.etcd.replication.write;
