/**
 * The source side of snapshots. The package {@code records} has their formats.
 *
 * <p>All replicas of a log must produce identical entries, so they coordinate through a snapshot
 * marker key in the source cluster. The revision that writes a marker becomes the entry with the
 * next chunk. {@link SnapshotCoordinator} decides when to write a marker, {@link
 * SnapshotMarkerStore} reads and writes it with compare-and-swap, and {@link SnapshotChunkReader}
 * reads the keys of the chunk at that revision. {@link SnapshotChunkBuilder} decides where the
 * chunk ends, and {@link SnapshotSelector} whether a reader joins a snapshot or starts a new one.
 * {@link LogRegistration} writes the key by which a log recognizes its cluster after a restore.
 *
 * <p>Two logs of one cluster must not share these keys. {@link LogOwner} records whose they are,
 * {@link LogOwnership} decides whether a reader may use them, and {@link LogAdmission} holds a new
 * reader back until that is known.
 */
package io.picsou.etcd.replication.snapshot;
