/**
 * The stored formats of replication and failover. {@link SinkCheckpoint} and {@link
 * MirrorCheckpoint} record how far replication has got, {@link PartialEntry} marks a sink's
 * checkpoint as partial, and the two kinds of {@link StateKeys} name the keys. A {@link RoleRecord}
 * says whether a {@link Scope} of keys is the primary or a standby. A {@link Fence} replaces a
 * checkpoint, so that its writers stop. A {@link SnapshotMarker} in the source declares that the
 * entry of its revision is a {@link SnapshotChunk}.
 */
package io.picsou.etcd.replication.records;
