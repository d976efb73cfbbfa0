/**
 * Mirrors one etcd cluster into another, without a link or a topic (docs/guides/mirror.md).
 *
 * <p>{@link Mirror} is the entry point. It waits until no other instance holds a {@code
 * LeaderLease}, has {@link MirrorRoles} check that it may write to the target, and then runs an
 * {@link ActiveMirror}. That loop takes new revisions from a {@link RevisionPrefetcher} and
 * existing keys from a {@link RangeSynchronizer}, and commits both through a {@link MirrorWriter}.
 * Requests go through a {@link ClusterClient}, and progress is collected in the {@link
 * MirrorContext}. {@link MirrorCheck} compares the two clusters without changing them.
 */
package io.picsou.standby.mirror;
