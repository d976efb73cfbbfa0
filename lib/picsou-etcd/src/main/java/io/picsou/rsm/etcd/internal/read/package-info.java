/**
 * The parts behind {@link io.picsou.rsm.etcd.internal.read.EtcdLogReader} that turn watched
 * revisions into log entries.
 *
 * <p>{@link RevisionSequencer} filters each revision, gives it a sequence number and encodes it.
 * {@link RevisionSizeLimit} first checks that it fits into a record. The entries then wait in an
 * {@link EntryBuffer} until the caller reads them. {@link LeaseReplicator} adds the lease headers.
 * Watch events do not include TTLs, so {@link SourceMetadataPublisher} writes them into the source
 * cluster, where all replicas read the same values.
 */
package io.picsou.rsm.etcd.internal.read;
