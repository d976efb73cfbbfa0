package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/**
 * Which sender repeats a turn towards which receiver (docs/protocol.md, section 6). Both clusters'
 * stakes lie on circles of the same length Λ, a common multiple of their totals; each attempt
 * covers the smaller of what is left of its sender's and its receiver's part, and then whoever is
 * used up makes room for the next. Faulty replicas take up u·Λ/Δ of their circle, so once more than
 * both clusters' u·Λ/Δ together is covered, a correct sender has met a correct receiver.
 *
 * <p>Ends of parts are compared as fractions of their circle, so Λ itself is never computed.
 */
final class ResendWalk {
  /** One attempt. */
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
    // Where their parts end, in stake from where the walk started.
    long senderEnd = sending.stake(sender);
    long receiverEnd = receiving.stake(receiver);
    int left = attempt;
    for (int steps = 1; left > 0; steps++, left--) {
      int order = compareProducts(senderEnd, receivingTotal, receiverEnd, sendingTotal);
      if (order == 0 && senderEnd == sendingTotal) {
        left = (left - 1) % steps + 1; // round the circle; every further round is the same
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

  /** Compares a·b with c·d, none of them negative, whatever their size. */
  private static int compareProducts(long a, long b, long c, long d) {
    int high = Long.compare(Math.multiplyHigh(a, b), Math.multiplyHigh(c, d));
    return high != 0 ? high : Long.compareUnsigned(a * b, c * d);
  }
}
