package io.picsou.lab.bench.replica;

/**
 * The progress of one role since the start of the run.
 *
 * @param sequence for a receiver, the last delivered sequence, which is durable if the workload
 *     requires it; for a sender, the last QUACKed sequence
 * @param entries the number of entries that a receiver has delivered, which equals the sequence
 *     unless there are gaps
 * @param read the last sequence that a sender has read from its log
 */
public record ReplicaSample(long sequence, long entries, long read, Traffic traffic) {}
