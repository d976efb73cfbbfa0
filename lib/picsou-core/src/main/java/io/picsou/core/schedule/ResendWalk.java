package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/**
 * Selects the sender and the receiver of each resend of a stripe (docs/protocol.md, section 6).
 *
 * <p>The stakes of each cluster are laid out as arcs on a circle. Both circles have the same length
 * Λ, a common multiple of the total stakes. Each attempt advances to the nearer end of the current
 * sender's and the current receiver's arc, and the replica whose arc has ended is replaced by the
 * next one. In a cluster with the total stake Δ, faulty replicas cover at most u·Λ/Δ. Once the walk
 * has covered more than the sum of that for both clusters, a correct sender has been paired with a
 * correct receiver.
 *
 * <p>The ends of arcs are compared as fractions of their circle, so Λ is never computed.
 */
final class ResendWalk {
  /** The sender and the receiver of one attempt. */
  record Pair(int sender, int receiver) {}

  private final Cluster sending;
  private final Cluster receiving;
  private final long sendingTotal;
  private final long receivingTotal;

  ResendWalk(Link link) {
    this.sending = link.sending();
    this.receiving = link.receiving();
    this.sendingTotal = sending.totalStake();
    this.receivingTotal = receiving.totalStake();
  }

  /** The sender and the receiver of an attempt, given those of attempt 0. */
  Pair at(int firstSender, int firstReceiver, int attempt) {
    int sender = firstSender;
    int receiver = firstReceiver;
    // The ends of the current arcs, measured in stake from the start of the walk.
    long senderEnd = sending.stake(sender);
    long receiverEnd = receiving.stake(receiver);
    int left = attempt;
    for (int steps = 1; left > 0; steps++, left--) {
      int order = compareProducts(senderEnd, receivingTotal, receiverEnd, sendingTotal);
      if (order == 0 && senderEnd == sendingTotal) {
        // The walk has completed the circle, and every further round is the same.
        left = (left - 1) % steps + 1;
        steps = 0;
        senderEnd = 0;
        receiverEnd = 0;
      }
      if (order <= 0) {
        sender = (sender + 1) % sending.size();
        senderEnd += sending.stake(sender);
      }
      if (order >= 0) {
        receiver = (receiver + 1) % receiving.size();
        receiverEnd += receiving.stake(receiver);
      }
    }
    return new Pair(sender, receiver);
  }

  /** Compares a·b with c·d without overflow. All arguments must be non-negative. */
  private static int compareProducts(long a, long b, long c, long d) {
    int high = Long.compare(Math.multiplyHigh(a, b), Math.multiplyHigh(c, d));
    return high != 0 ? high : Long.compareUnsigned(a * b, c * d);
  }
}
