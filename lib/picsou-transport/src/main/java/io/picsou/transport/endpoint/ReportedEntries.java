package io.picsou.transport.endpoint;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.quack.Quorum;
import java.util.Arrays;

/**
 * How far the logs of the senders reach, as they report it. It shows a receiver that senders are
 * holding entries back. Only the driver thread may update it.
 */
final class ReportedEntries {
  private final long honestStake;
  private final Quorum quorum;
  private final long[] reported;

  /** Until enough senders have reported, nothing shows that a single one is wrong. */
  private boolean hasHadQuorum;

  private volatile long last;

  ReportedEntries(Cluster senders) {
    this.honestStake = senders.honestStake();
    this.quorum = new Quorum(senders);
    this.reported = new long[senders.size()];
  }

  void onProbe(int sender, long offered) {
    reported[sender] = offered;
    long vouched = quorum.reached(id -> reported[id], honestStake);
    hasHadQuorum |= vouched > 0;
    last = hasHadQuorum ? vouched : Arrays.stream(reported).max().orElse(0);
  }

  /** A sender does not probe while its quorum makes progress, but its entries carry its QUACK. */
  void onData(int sender, long quacked) {
    if (quacked > reported[sender]) {
      onProbe(sender, quacked);
    }
  }

  /**
   * A sender that is done may exit without sending its last heartbeats. Its report therefore
   * remains only for the entries that the receiver knows to have reached its cluster.
   */
  void onDisconnected(int sender, long known) {
    onProbe(sender, Math.min(reported[sender], known));
  }

  /** Returns the last entry that a correct sender may have. Any thread may call this. */
  long last() {
    return last;
  }
}
