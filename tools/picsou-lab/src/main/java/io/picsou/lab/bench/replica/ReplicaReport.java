package io.picsou.lab.bench.replica;

/**
 * What a receiver has delivered by the end of a run.
 *
 * @param last the last sequence
 * @param entries the number of entries
 * @param digest the {@link io.picsou.core.entry.EntryDigest} of the entries, in the order of
 *     delivery
 * @param which the sequences as {@link SequenceRuns#bounds}, or null if gaps are not allowed
 * @param timeline the steps of its {@link DeliveryTimes}, or null if latency is not measured
 */
// The arrays keep the JSON compact, and reports are never compared with equals().
@SuppressWarnings("ArrayRecordComponent")
public record ReplicaReport(long last, long entries, long digest, long[] which, long[] timeline) {
  /** The report of a role that receives no entries. */
  static final ReplicaReport NONE = new ReplicaReport(0, 0, 0, null, null);
}
