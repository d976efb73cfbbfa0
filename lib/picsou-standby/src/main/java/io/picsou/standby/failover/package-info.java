/**
 * Carries out the plans of {@link io.picsou.standby.planner.Planner} on real clusters.
 *
 * <p>{@link Executor} observes both {@link Site}s, asks the planner, and dispatches the steps.
 * {@link Seeder} prepares a new copy and saves what it overwrites in a {@link RescueFile}, {@link
 * CatchUp} waits for the target, and {@link Promoter} makes it the primary. Steps that differ
 * between a mirror and connectors go to a {@link Replication}. {@link RoleStore} reads and writes
 * role records and checkpoints, and {@link KeyComparison}, {@link CopyVerifier} and {@link
 * LiveComparison} compare the clusters.
 */
package io.picsou.standby.failover;
