/**
 * A Kafka cluster on this machine, for trying the shims and for benchmarks. {@link LocalKafka}
 * starts one broker process for each place in its {@link LocalKafkaOptions}, and {@code Readiness}
 * polls until all of them respond. The broker's jars are not a dependency of this module, so the
 * options name their directory.
 */
package io.picsou.testkit.kafka;
