/**
 * Carries out the plans of {@link io.picsou.rsm.etcd.internal.planner.Planner} on real clusters.
 *
 * <p>{@link io.picsou.rsm.etcd.internal.failover.Executor} observes both {@link
 * io.picsou.rsm.etcd.internal.failover.Site}s, asks the planner, and runs the steps. Steps that
 * differ between a mirror and connectors go to a {@link
 * io.picsou.rsm.etcd.internal.failover.Replication}. {@code RoleStore} reads and writes role
 * records and checkpoints, {@code KeyComparison} and {@code CopyVerifier} compare the clusters, and
 * {@link io.picsou.rsm.etcd.internal.failover.RescueFile} keeps what a new copy overwrites.
 */
package io.picsou.rsm.etcd.internal.failover;
