/**
 * Reads the revisions of one etcd member in order and without gaps.
 *
 * <p>{@link MemberWatch} is the entry point. It reopens failed watches, and verifies that each new
 * watch continues the history that was read before. It reads from {@link WatchStreams}, which holds
 * one {@link WatchStream} while the reader keeps up, and several while it catches up. {@link
 * RevisionAssembler} groups the events of a stream into revisions, {@link StallDetector}
 * distinguishes a stalled watch from an idle one, and {@link WatchErrors} builds the exceptions.
 */
package io.picsou.rsm.etcd.internal.watch;
