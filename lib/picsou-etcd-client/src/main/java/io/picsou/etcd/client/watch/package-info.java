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
 *
 * <p>{@link PrefixWatch} reads a prefix for {@link RangeWatch} and for change data capture. Its
 * {@link GapGuard} detects events that etcd may have dropped. Its {@link MemberConnection} uses one
 * {@link SharedMember} at a time, and has the rules for etcd's gRPC proxy.
 *
 * <p>Watches that know several members use a {@link QuorumProbe} to leave one that hangs.
 */
package io.picsou.etcd.client.watch;
