/**
 * Reads the revisions of etcd in order. {@link ClusterWatch} watches all keys on whichever member
 * responds, and {@link RangeWatch} watches one range, for users that may not read all keys.
 *
 * <p>{@link MemberWatch} reads one member without gaps. It reopens failed watches, and verifies
 * that each new watch continues the history that was read before. It reads from {@link
 * WatchStreams}, which holds one {@link WatchStream} while the reader keeps up, and several while
 * it catches up. {@link RevisionAssembler} groups the events of a stream into revisions, {@link
 * StallDetector} distinguishes a stalled watch from an idle one, and {@link WatchErrors} builds the
 * exceptions.
 */
package io.picsou.rsm.etcd.internal.watch;
