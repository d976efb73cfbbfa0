package io.picsou.core.cluster;

/**
 * Counts slow replicas by stake and by number, to decide whether to pause for them
 * (docs/protocol.md, section 7). Not thread-safe.
 */
public final class Tally {
  private final Cluster cluster;
  private long stake;
  private int count;

  public Tally(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Counts a replica, which must not be counted yet. */
  public void add(int replica) {
    stake += cluster.stake(replica);
    count++;
  }

  /** Returns the total stake of the counted replicas. */
  public long stake() {
    return stake;
  }

  /**
   * Returns whether the link should pause for the counted replicas. It should if they have a stake
   * of r + 1, or are at least half of the replicas.
   *
   * <p>The second condition covers a replica with nearly all of the stake. It receives entries
   * faster than it can forward them, so all its peers lag, although their stake is so small that
   * they could all be Byzantine. Byzantine replicas can therefore cause a pause, and the caller
   * must limit its duration.
   */
  public boolean isWorthAPause() {
    return count > 0 && (stake >= cluster.honestStake() || 2 * count >= cluster.size());
  }
}
