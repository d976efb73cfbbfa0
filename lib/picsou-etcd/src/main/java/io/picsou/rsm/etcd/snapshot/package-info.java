/**
 * The formats and decisions of snapshots inside the log of an etcd cluster (docs/etcd.md).
 *
 * <p>A source task writes a snapshot {@link SnapshotMarker} to the source cluster. The entry for
 * the revision of that write is a snapshot chunk, a {@link SnapshotChunk}, which lists all keys of
 * one interval at that revision. {@link SnapshotChunkBuilder} decides where each chunk ends, and
 * {@link SnapshotSelector} decides whether a reader joins an existing snapshot or starts a new one.
 * Nothing here uses clocks, threads or servers.
 */
package io.picsou.rsm.etcd.snapshot;
