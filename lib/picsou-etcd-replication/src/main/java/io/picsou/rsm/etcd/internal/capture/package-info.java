/**
 * Change data capture: reads the changes of one key prefix, with nothing but the permission to read
 * it (docs/change-data-capture.md).
 *
 * <p>{@link ChangeStream} interleaves the events of a watch with the pages of a {@link
 * SnapshotScan}, and gives each {@link Change} the {@link Position} at which to resume after it.
 * {@link HistoryCheck} detects a restored cluster before each watch, and {@link GapGuard} detects
 * events that etcd may have dropped. These classes have no clock, thread or socket, and reach etcd
 * through a {@link Connection}. {@link MemberConnection} implements that with one {@link
 * SharedMember} at a time.
 */
package io.picsou.rsm.etcd.internal.capture;
