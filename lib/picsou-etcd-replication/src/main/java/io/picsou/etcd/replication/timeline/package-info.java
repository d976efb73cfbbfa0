/**
 * Proves to a standby that an entry continues the history that it has.
 *
 * <p>A {@link HistoryDigest} covers all replicated changes up to a revision. The {@link
 * HistoryProver} of each source adds it to the next entry, and the sink's {@link HistoryGuard}
 * compares it with the {@link AppliedHistory} beside its checkpoint. The digest depends only on the
 * source cluster: a {@link DigestReplay} computes it from the last {@link Anchor} that the {@link
 * TimelineStore} has written there, and never from an offset.
 *
 * <p>No digest spans a gap in the log. The start of a snapshot therefore carries a {@link Lineage},
 * which says where each {@link Timeline} of the cluster has ended. Each {@link Witness} in it
 * covers a revision after the last anchor.
 */
package io.picsou.etcd.replication.timeline;
