package io.picsou.baseline.kafka;

/**
 * The counters of a consumer shim since it was started.
 *
 * @param receivedEntries the records read from the topic
 * @param receivedBytes the size of their values
 * @param duplicates the records whose entry had already been received
 * @param deliveredEntries the entries passed to the target, in order
 * @param delivered the last sequence number passed to the target
 * @param applied the last sequence number that is durable in the target
 * @param waitingBytes the size of the entries that are waiting for earlier ones
 */
public record ConsumerCounters(
    long receivedEntries,
    long receivedBytes,
    long duplicates,
    long deliveredEntries,
    long delivered,
    long applied,
    long waitingBytes) {}
