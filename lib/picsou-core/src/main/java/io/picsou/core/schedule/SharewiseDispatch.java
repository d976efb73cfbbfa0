package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import java.math.BigInteger;

/**
 * Assigns first attempts in proportion to stake. This is the paper's Dynamic Sharewise Scheduler:
 * in each quantum, the replicas of both clusters get their {@link Quantum} shares.
 *
 * <p>The receivers' order rotates by one position per quantum, so that every slot of a sender is
 * eventually paired with every slot of a receiver. A quantum can be long, so short blocks of that
 * order are also rotated internally. Otherwise two replicas with the same rhythm would not be
 * paired for a long time.
 */
final class SharewiseDispatch {
  /**
   * The maximum length of a quantum. At this length, the rounding error of a share is below one
   * millionth.
   */
  static final int MAX_QUANTUM = 1 << 20;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final int length;
  private final int block;
  private final Quantum senders;
  private final Quantum receivers;

  SharewiseDispatch(Link link) {
    this(link, quantum(link));
  }

  /**
   * @param quantum the length of a quantum in stripes, at most {@link Quantum#MAX_STRIPES}
   */
  SharewiseDispatch(Link link, int quantum) {
    this.length = quantum;
    this.block = Math.max(link.sending().size(), link.receiving().size());
    this.senders = new Quantum(link.sending(), quantum);
    this.receivers = new Quantum(link.receiving(), quantum);
  }

  int sender(long stripe) {
    return senders.owner((int) (stripe % length));
  }

  int receiver(long stripe) {
    int position = (int) ((stripe % length + stripe / length) % length);
    int number = position / block;
    int start = number * block;
    int size = Math.min(block, length - start);
    long shift = ((number * GOLDEN_RATIO) >>> Integer.SIZE) % size;
    return receivers.owner(start + (int) ((position - start + shift) % size));
  }

  /**
   * Returns the shortest quantum in which all shares are integers, but at most {@link
   * #MAX_QUANTUM}.
   */
  static int quantum(Link link) {
    BigInteger sending = wholeShares(link.sending());
    BigInteger receiving = wholeShares(link.receiving());
    return sending
        .divide(sending.gcd(receiving))
        .multiply(receiving)
        .min(BigInteger.valueOf(MAX_QUANTUM))
        .intValueExact();
  }

  private static BigInteger wholeShares(Cluster cluster) {
    BigInteger divisor =
        cluster.replicas().stream()
            .map(Replica::stake)
            .map(BigInteger::valueOf)
            .reduce(BigInteger.ZERO, BigInteger::gcd);
    return BigInteger.valueOf(cluster.totalStake()).divide(divisor);
  }
}
