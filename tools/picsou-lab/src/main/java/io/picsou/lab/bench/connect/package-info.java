/**
 * Compares Picsou's connectors with MirrorMaker 2 on real Kafka Connect workers.
 *
 * <p>{@link io.picsou.lab.bench.connect.ConnectBench} starts the brokers and the two {@code
 * WorkerGroup}s that a {@link io.picsou.lab.bench.connect.Topology} describes. In each round,
 * {@code TopicFeed} writes a log to a new topic, and the connectors of one {@link
 * io.picsou.lab.bench.connect.Replicator} copy it to another. {@code TopicTimestamps} then reads
 * the brokers' append times from both topics, from which {@code Arrivals} computes throughput, lag
 * and latency. {@link io.picsou.lab.bench.connect.TopicBench} runs these rounds.
 *
 * <p>{@link io.picsou.lab.bench.connect.EtcdBench} measures the whole path between two etcd
 * clusters. Its {@code EtcdReplication} is either {@code EtcdConnectors} on the same brokers and
 * workers, or {@code MakeMirror}.
 */
package io.picsou.lab.bench.connect;
