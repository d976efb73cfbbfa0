/**
 * The inputs of a history, and their generation from a seed. A {@code Scenario} consists of a
 * {@code Setup}, a {@code Workload} and a list of {@code Fault}s, whose kinds depend on its {@code
 * Profile}.
 *
 * <p>{@code ScenarioGenerator} builds it with the help of the other generators, and {@code
 * FaultBudget} keeps permanent faults within the thresholds. All choices come from {@code
 * SeededRandom}, so changing their order changes the history of every seed, and requires a new
 * [ScenarioGenerator.VERSION].
 */
package io.picsou.sim.scenario;
