/**
 * Treats etcd as a replicated state machine. {@link EtcdLogReader} turns each revision of one
 * member into a log entry, and resumes from an {@link EtcdOffset}. If the log has a name, {@link
 * NamedLog} adds snapshots, leases and heartbeats.
 *
 * <p>{@link RevisionSequencer} filters each revision, gives it a sequence number and encodes it.
 * {@link RevisionSizeLimit} first checks that it fits into a record. The entries then wait in an
 * {@link EntryBuffer} until the caller reads them. {@link LeaseReplicator} adds the lease headers.
 * Watch events do not include TTLs, so {@link SourceMetadataPublisher} writes them into the source
 * cluster, where all replicas read the same values.
 *
 * <p>{@link DecodedEntry} decodes the entries of an etcd log for readers other than etcd: sinks and
 * people.
 */
package io.picsou.etcd.replication.read;
