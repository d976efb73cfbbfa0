package io.picsou.connect.source.resilientdb;

import java.util.function.LongPredicate;

/**
 * The replicas of a cluster.
 *
 * @param size their number
 * @param isReplica whether a node ID is that of a replica. Proxies have IDs and valid keys too.
 */
record Membership(int size, LongPredicate isReplica) {
  /** Returns f, the number of Byzantine replicas that the cluster tolerates. */
  int faults() {
    return (size - 1) / 3;
  }

  /** Returns the number of commits for which a replica waits. */
  int quorum() {
    return 2 * faults() + 1;
  }
}
