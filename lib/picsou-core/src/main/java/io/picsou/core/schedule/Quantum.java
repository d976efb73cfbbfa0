package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Divides a quantum of stripes among the replicas of one cluster. Hamilton's method gives each
 * replica a count in proportion to its stake, and its stripes are spread evenly.
 *
 * <p>A replica with c stripes has c slots. Slot j has the ideal position (j + ½) / c in the
 * quantum, and stripes are assigned in the order of these positions. The owner of a stripe is found
 * by search, so memory use does not depend on the length of the quantum.
 */
final class Quantum {
  /** Up to this limit, the product of two counts fits into a long. */
  static final int MAX_STRIPES = 1 << 30;

  private final int length;

  /** How many stripes each replica has. */
  final long[] counts;

  /**
   * @param length how many stripes the quantum has, at most {@link #MAX_STRIPES}
   */
  Quantum(Cluster cluster, int length) {
    this.length = length;
    this.counts = hamilton(cluster, length);
  }

  /**
   * Returns the owner of a stripe, which is the replica with a slot that has exactly {@code stripe}
   * slots before it.
   */
  int owner(int stripe) {
    for (int replica = 0; replica < counts.length; replica++) {
      // A slot deviates from the even spread by at most half the number of replicas.
      long slot = Math.max(0, (stripe - counts.length) * counts[replica] / length);
      while (slot < counts[replica] && slotsBefore(replica, slot) < stripe) {
        slot++;
      }
      if (slot < counts[replica] && slotsBefore(replica, slot) == stripe) {
        return replica;
      }
    }
    throw new IllegalStateException("no replica owns stripe " + stripe + " of " + length);
  }

  /**
   * Returns how many slots of all replicas precede the given slot. A replica's slots are numbered
   * from 0.
   */
  private long slotsBefore(int replica, long slot) {
    long count = counts[replica];
    long sum = 0;
    for (int other = 0; other < counts.length; other++) {
      int tie = other < replica ? 0 : 1;
      sum += ((2 * slot + 1) * counts[other] + count - tie) / (2 * count);
    }
    return sum;
  }

  /**
   * Gives each replica the integer part of its exact share, and one more stripe to those with the
   * largest remainders.
   */
  private static long[] hamilton(Cluster cluster, int length) {
    BigInteger total = BigInteger.valueOf(cluster.totalStake());
    long[] counts = new long[cluster.size()];
    BigInteger[] remainders = new BigInteger[cluster.size()];
    long left = length;
    for (int replica = 0; replica < counts.length; replica++) {
      BigInteger[] share =
          BigInteger.valueOf(cluster.stake(replica))
              .multiply(BigInteger.valueOf(length))
              .divideAndRemainder(total);
      counts[replica] = share[0].longValueExact();
      remainders[replica] = share[1];
      left -= counts[replica];
    }
    IntStream.range(0, counts.length)
        .boxed()
        .sorted(Comparator.comparing((Integer replica) -> remainders[replica]).reversed())
        .limit(left)
        .forEach(replica -> counts[replica]++);
    return counts;
  }
}
