/**
 * The baseline that Picsou is compared with: replication of a log through Kafka with plain
 * producers and consumers, which are called shims. See docs/kafka-baseline.md.
 *
 * <p>Each sender runs a {@link ProducerShim}. Its {@code Publisher} reads the whole log, and writes
 * the sender's share to its own partition, as {@code Partitions} assigns it. Each receiver runs a
 * {@link ConsumerShim}. Its {@code OrderedReader} reads all partitions, and {@code ReorderBuffer}
 * merges them back into the log for the target.
 *
 * <p>Neither shim keeps state of its own. A producer resumes after the last record in its
 * partition, and a consumer after the last entry in its target.
 */
package io.picsou.baseline.kafka;
