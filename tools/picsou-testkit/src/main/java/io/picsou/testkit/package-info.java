/**
 * Starts real servers on this machine for the demo, the Kafka baseline, tests and benchmarks. It is
 * not a public API.
 *
 * <p>{@link EtcdMembers}, {@link KafkaBrokers} and {@link ConnectWorkers} each run one {@link
 * ServerProcess} per {@link Host}. They set only what forms a cluster, such as addresses and
 * directories, and the caller adds all other settings. The package uses no client library, so the
 * tests of any client can use it.
 *
 * <p>{@link LocalKafka} is a cluster on this machine, for trying the shims and for benchmarks. It
 * starts one broker process for each place in its {@link LocalKafkaOptions}, and {@link
 * BrokerReadiness} polls until all of them respond. The broker's jars are not a dependency of this
 * module, so the options name their directory.
 */
package io.picsou.testkit;
