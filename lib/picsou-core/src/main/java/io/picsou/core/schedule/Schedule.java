package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/**
 * Assigns a sender and a receiver to every attempt of every stripe (docs/protocol.md, sections 3
 * and 6). All replicas compute the same assignment from the link's configuration alone, at a cost
 * that does not depend on the size of the stakes. Immutable and thread-safe.
 *
 * <p>With equal stakes, stripes rotate through the senders. The receiver shifts by one in each
 * round, so that every sender is paired with every receiver.
 */
public final class Schedule {
  private final int senders;
  private final int receivers;

  /** Null if both clusters have equal stakes. */
  private final SharewiseDispatch shares;

  private final ResendWalk resends;

  public Schedule(Link link) {
    boolean equal = hasEqualStakes(link.sending()) && hasEqualStakes(link.receiving());
    this.senders = link.sending().size();
    this.receivers = link.receiving().size();
    this.shares = equal ? null : new SharewiseDispatch(link);
    this.resends = new ResendWalk(link);
  }

  /**
   * Returns the sender of an attempt.
   *
   * @param stripe the number that {@link Stripes} computes
   * @param attempt 0 for the first transmission, then 1, 2, 3
   */
  public int sender(long stripe, int attempt) {
    int sender = shares == null ? (int) (stripe % senders) : shares.sender(stripe);
    return attempt == 0 ? sender : resends.at(sender, receiver(stripe, 0), attempt).sender();
  }

  /** Returns the receiver of an attempt. */
  public int receiver(long stripe, int attempt) {
    int receiver =
        shares == null
            ? (int) ((stripe % senders + stripe / senders) % receivers)
            : shares.receiver(stripe);
    return attempt == 0 ? receiver : resends.at(sender(stripe, 0), receiver, attempt).receiver();
  }

  private static boolean hasEqualStakes(Cluster cluster) {
    return cluster.replicas().stream().mapToLong(replica -> replica.stake()).distinct().count()
        == 1;
  }
}
