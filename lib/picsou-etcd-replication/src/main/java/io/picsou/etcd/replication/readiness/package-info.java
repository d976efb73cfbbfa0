/**
 * Measures whether a standby is ready for a promotion. Its writer passes the {@link RevisionGap},
 * and the database sizes from a {@link StatusPoller}, to a {@link StandbyMonitor}. The monitor
 * publishes them as {@link StandbyHealth}, and warns when they cross a limit.
 */
package io.picsou.etcd.replication.readiness;
