/**
 * The formats and decisions of snapshots inside the log of an etcd cluster (docs/etcd.md).
 *
 * <p>A source task writes a snapshot {@link Marker} to the source cluster. The entry for the
 * revision of that write is a snapshot chunk, a {@link SnapshotPart}, which lists all keys of one
 * interval at that revision. {@link PartCutter} decides where each chunk ends, and {@link Rounds}
 * decides whether a reader joins an existing snapshot or starts a new one. Nothing here uses
 * clocks, threads or servers.
 */
package io.picsou.rsm.etcd.snapshot;
