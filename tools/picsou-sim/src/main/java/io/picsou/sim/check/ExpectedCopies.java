package io.picsou.sim.check;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.strategy.Strategy;
import java.util.stream.IntStream;

/**
 * How many copies of an entry a strategy makes without failures (docs/protocol.md, section 11).
 *
 * @param minAcross between the clusters, at least
 * @param maxAcross between the clusters, at most
 * @param minLocal between receivers, at least
 * @param maxLocal between receivers, at most
 */
record ExpectedCopies(int minAcross, int maxAcross, int minLocal, int maxLocal) {
  static ExpectedCopies of(Strategy strategy, Link link) {
    int senders = link.sending().size();
    int receivers = link.receiving().size();
    int peers = receivers - 1;
    return switch (strategy) {
      case PICSOU, LL -> new ExpectedCopies(1, 1, peers, peers);
      case OST -> new ExpectedCopies(1, 1, 0, 0);
      case ATA -> new ExpectedCopies(senders * receivers, senders * receivers, 0, 0);
      case OTU -> otu(link.receiving(), peers);
    };
  }

  /**
   * The leader sends to receivers with a stake of u + 1, and their number depends on which sender
   * leads. Each of them forwards the entry if it did not get it from a peer first.
   */
  private static ExpectedCopies otu(Cluster cluster, int peers) {
    int[] counts =
        IntStream.range(0, cluster.size()).map(first -> enough(cluster, first)).sorted().toArray();
    int most = counts[counts.length - 1];
    return new ExpectedCopies(counts[0], most, peers, most * peers);
  }

  private static int enough(Cluster cluster, int first) {
    int count = 0;
    for (long stake = 0; stake < cluster.quackStake(); count++) {
      stake += cluster.stake((first + count) % cluster.size());
    }
    return count;
  }
}
