/**
 * A deterministic simulator that runs the real protocol classes in virtual time
 * (docs/design/simulator.md).
 *
 * <p>A {@code Campaign} generates one scenario per seed, and runs each in a {@code Simulation}. The
 * simulation creates the replicas with {@code NodeFactory}, schedules the faults with {@code
 * FaultInjector}, and hashes the events with {@code TraceRecorder}. It returns an {@code Outcome},
 * and a {@code Summary} adds up many of them. {@code Shrinker} reduces a failing scenario to a
 * smaller one that still fails.
 */
package io.picsou.sim;
