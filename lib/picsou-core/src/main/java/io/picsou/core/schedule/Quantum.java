package io.picsou.core.schedule;

import io.picsou.core.cluster.Cluster;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * One cluster's shares of a quantum of turns: as many turns for each replica as Hamilton's method
 * gives it by stake, spread evenly. The j-th of c turns of a replica has its ideal place at (j + ½)
 * / c of the quantum, and turns are dealt out in the order of these places. Nothing of the size of
 * the quantum is kept: the owner of a turn is found by search.
 */
final class Quantum {
  /** Below this, products of two counts fit a long. */
  static final int MAX_STRIPES = 1 << 30;

  private final int length;

  /** How many turns each replica has. */
  final long[] counts;

  /**
   * @param length how many turns the quantum has, at most {@link #MAX_STRIPES}
   */
  Quantum(Cluster cluster, int length) {
    this.length = length;
    this.counts = hamilton(cluster, length);
  }

  /** The replica whose turn it is: the one that has a place with as many places in front. */
  int owner(int stripe) {
    for (int replica = 0; replica < counts.length; replica++) {
      // Places lie at most half of the number of replicas off the even spread.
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

  /** How many places are in front of a replica's place, of which the first has number 0. */
  private long slotsBefore(int replica, long slot) {
    long count = counts[replica];
    long sum = 0;
    for (int other = 0; other < counts.length; other++) {
      int tie = other < replica ? 0 : 1;
      sum += ((2 * slot + 1) * counts[other] + count - tie) / (2 * count);
    }
    return sum;
  }

  /** The whole part of each exact share, and one more for the largest remainders. */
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
