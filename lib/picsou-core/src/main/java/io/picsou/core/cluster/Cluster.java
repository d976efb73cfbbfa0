package io.picsou.core.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * One configuration of a replicated state machine: its replicas, their stakes and its fault
 * thresholds (docs/protocol.md, section 2). Immutable.
 *
 * @param id the name of the replicated state machine
 * @param epoch the version of this configuration; a higher epoch replaces a lower one
 * @param replicas the replicas with IDs 0 to n-1, in this order
 */
public record Cluster(String id, long epoch, List<Replica> replicas, Thresholds thresholds) {
  /**
   * Checks that ids are 0 … n-1, addresses differ, and total stake ≥ u + r + 1, which is enough for
   * senders. A {@link Link} requires more of its receivers.
   *
   * @throws IllegalArgumentException if one of these conditions does not hold
   */
  public Cluster {
    replicas = List.copyOf(replicas);
    if (id.isBlank()) {
      throw new IllegalArgumentException("a cluster needs a non-empty id");
    }
    if (epoch < 0) {
      throw new IllegalArgumentException("cluster " + id + ": epoch " + epoch + " is negative");
    }
    if (replicas.isEmpty()) {
      throw new IllegalArgumentException("cluster " + id + " has no replicas");
    }
    checkReplicas(id, replicas);
    checkThresholds(id, replicas, thresholds);
  }

  /** The number of replicas. */
  public int size() {
    return replicas.size();
  }

  /** The stake of one replica. */
  public long stake(int replica) {
    return replicas.get(replica).stake();
  }

  /** Returns the total stake of the replicas whose IDs match a predicate. */
  public long stakeOf(IntPredicate predicate) {
    long stake = 0;
    for (int replica = 0; replica < replicas.size(); replica++) {
      stake += predicate.test(replica) ? stake(replica) : 0;
    }
    return stake;
  }

  /** The sum of all stakes. */
  public long totalStake() {
    return stakeOf(replica -> true);
  }

  /** Returns the largest stake of one replica, as a fraction of the total stake. */
  public double largestShare() {
    long largest = replicas.stream().mapToLong(Replica::stake).max().orElseThrow();
    return (double) largest / totalStake();
  }

  /**
   * Returns u + 1, the stake that a QUACK needs. Replicas with this stake include at least one
   * correct replica.
   */
  public long quackStake() {
    return thresholds.u() + 1;
  }

  /**
   * Returns r + 1. Replicas with this stake include at least one that is honest, which means not
   * Byzantine, so a claim that they all make is true.
   */
  public long honestStake() {
    return thresholds.r() + 1;
  }

  /** Returns u + r + 1, the stake that must sign a commit proof. */
  public long proofStake() {
    return thresholds.u() + thresholds.r() + 1;
  }

  /**
   * Returns whether the total stake is at least 2u + r + 1. Consensus needs that, and so do the
   * receivers of a link. Senders only report a log that is already committed, so it is enough that
   * r + 1 of them are correct.
   */
  public boolean hasQuorumStake() {
    return totalStake() - thresholds.u() >= proofStake();
  }

  private static long total(List<Replica> replicas) {
    return replicas.stream().mapToLong(Replica::stake).reduce(0, Math::addExact);
  }

  private static void checkReplicas(String id, List<Replica> replicas) {
    Map<String, Integer> addresses = new HashMap<>();
    for (int i = 0; i < replicas.size(); i++) {
      Replica replica = replicas.get(i);
      if (replica.id() != i) {
        throw new IllegalArgumentException(
            "cluster %s: replica ids must be 0 to %s, each once; found %s at position %s"
                .formatted(id, replicas.size() - 1, replica.id(), i));
      }
      Integer duplicate = replica.address().isEmpty() ? null : addresses.put(replica.address(), i);
      if (duplicate != null) {
        throw new IllegalArgumentException(
            "cluster %s: replicas %s and %s share address %s"
                .formatted(id, duplicate, i, replica.address()));
      }
    }
  }

  private static void checkThresholds(String id, List<Replica> replicas, Thresholds thresholds) {
    long total = total(replicas);
    long needed = Math.addExact(Math.addExact(thresholds.u(), thresholds.r()), 1);
    if (total < needed) {
      throw tooLittleStake(id, total, thresholds);
    }
  }

  static IllegalArgumentException tooLittleStake(String id, long total, Thresholds thresholds) {
    long toSend = thresholds.u() + thresholds.r() + 1;
    return new IllegalArgumentException(
        ("cluster %s: u=%s and r=%s need a total stake of u+r+1=%s to send, and 2u+r+1=%s to receive,"
                + " but its replicas have %s; add replicas or lower u and r")
            .formatted(
                id,
                thresholds.u(),
                thresholds.r(),
                toSend,
                Math.addExact(toSend, thresholds.u()),
                total));
  }
}
