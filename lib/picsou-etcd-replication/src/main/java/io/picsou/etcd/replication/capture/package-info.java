/**
 * Change data capture: reads the changes of one key prefix, with nothing but the permission to read
 * it (docs/connectors/change-data-capture.md).
 *
 * <p>{@link ChangeStream} interleaves the events of a watch with the pages of a {@link
 * SnapshotScan}, and gives each {@link Change} the {@link Position} at which to resume after it.
 * {@link HistoryCheck} detects a restored cluster before each watch. These classes have no clock,
 * thread or socket. They reach etcd through a {@link io.picsou.etcd.client.watch.Connection} and a
 * {@link io.picsou.etcd.client.watch.PrefixWatch}.
 */
package io.picsou.etcd.replication.capture;
