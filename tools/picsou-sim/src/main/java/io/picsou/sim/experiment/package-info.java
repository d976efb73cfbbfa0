/**
 * Simulates the throughput experiments of the paper, without checking invariants
 * (docs/design/simulator.md).
 *
 * <p>{@code ExperimentRun} runs an {@code Experiment} on a {@code Testbed}, and returns its {@code
 * ExperimentResult}. Each replica is an {@code ExperimentNode}, which models the real endpoint's
 * thread, and has a {@code Channel} to every other replica. The nodes share an {@code
 * ExperimentContext}. Senders read an {@code EndlessLog}, and {@code ThroughputMeter} measures what
 * the receivers deliver. {@code KafkaBound} computes an upper bound for Kafka without simulating
 * it.
 */
package io.picsou.sim.experiment;
