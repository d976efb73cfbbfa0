/**
 * Starts real servers on this machine for the demo, the Kafka baseline, tests and benchmarks. It is
 * not a public API.
 *
 * <p>{@link EtcdMembers}, {@link KafkaBrokers} and {@link ConnectWorkers} each run one {@link
 * ServerProcess} per {@link Host}. They set only what forms a cluster, such as addresses and
 * directories, and the caller adds all other settings. The package uses no client library, so the
 * tests of any client can use it.
 */
package io.picsou.testkit;
