package io.picsou.transport.endpoint;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.quack.Quorum;

/**
 * How far the logs of the connected senders reach, as their probes report it. It shows a receiver
 * that senders are holding entries back. Only the driver thread may update it.
 */
final class ReportedEntries {
  private final long honestStake;
  private final Quorum quorum;
  private final long[] reported;
  private volatile long last;

  ReportedEntries(Cluster senders) {
    this.honestStake = senders.honestStake();
    this.quorum = new Quorum(senders);
    this.reported = new long[senders.size()];
  }

  void onProbe(int sender, long offered) {
    reported[sender] = offered;
    last = quorum.reached(id -> reported[id], honestStake);
  }

  /** Senders may exit when they are done, so a receiver waits only for those that are connected. */
  void onDisconnected(int sender) {
    onProbe(sender, 0);
  }

  /** Returns the last entry that a correct sender has. Any thread may call this. */
  long last() {
    return last;
  }
}
