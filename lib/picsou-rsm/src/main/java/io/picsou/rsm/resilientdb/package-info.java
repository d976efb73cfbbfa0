/**
 * Reads a ResilientDB cluster from one of its replicas, with one entry per batch of transactions
 * (docs/resilientdb.md).
 *
 * <p>{@code ResilientDbLog} opens a {@code ResilientDbLogReader}, which verifies the batches of a
 * {@code BatchSource}. Up to release 1.11, the source is a {@code ReplicaQuery} over the network.
 * For later releases it is a {@code ReplicaLog}, which reads consensus messages from the files in a
 * {@code LogDirectory}, and finds the committed batches with a {@code CommitTally}.
 */
package io.picsou.rsm.resilientdb;
