/**
 * Reads a ResilientDB cluster from one of its replicas, with one entry per batch of transactions
 * (docs/connectors/resilientdb.md).
 *
 * <p>{@code ResilientDbLog} opens a {@code ResilientDbLogReader}, which accepts the batches of a
 * {@code BatchSource} if they continue its {@code History}. Up to release 1.11, the source is a
 * {@code ReplicaQuery} over the network. For later releases it is a {@code ReplicaLog}, which gets
 * consensus messages from a {@code MessageReader}, and finds the committed batches with a {@code
 * CommitTally}. {@code PeerLogs} supplies the batches that such a log lacks.
 */
package io.picsou.connect.source.resilientdb;
