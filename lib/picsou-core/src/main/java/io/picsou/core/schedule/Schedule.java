package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/**
 * Who sends which turn to whom, attempt by attempt (docs/protocol.md, sections 3 and 6). Every
 * replica computes the same answers from the link's description alone; the size of stakes costs
 * nothing. Immutable and thread-safe.
 *
 * <p>Where all have equal shares, turns go round the senders, and the receiver moves on by one each
 * round, so that every sender meets every receiver.
 */
public final class Schedule {
  private final int senders;
  private final int receivers;

  /** Null where all have equal shares. */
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
   * The replica of the sending cluster whose duty an attempt is.
   *
   * @param stripe of {@link Stripes}
   * @param attempt 0 for the first transmission, then 1, 2, 3 …
   */
  public int sender(long stripe, int attempt) {
    int sender = shares == null ? (int) (stripe % senders) : shares.sender(stripe);
    return attempt == 0 ? sender : resends.at(sender, receiver(stripe, 0), attempt).sender();
  }

  /** The replica of the receiving cluster that an attempt goes to. */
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
