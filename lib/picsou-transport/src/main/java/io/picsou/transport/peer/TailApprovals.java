package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import java.util.BitSet;

/**
 * The senders that have {@link CopyTails compared} the end of a receiver's copy with their log. A
 * receiver that starts with a copy delivers nothing until they have a stake of r + 1. Its peers
 * could otherwise continue the copy with a log that was restored while it was offline.
 *
 * <p>Only the driver thread may use this class once it has started, unless a method says otherwise.
 */
public final class TailApprovals {
  private final Cluster senders;
  private final BitSet approvers = new BitSet();
  private final BitSet objectors = new BitSet();
  private volatile boolean isWaiting;
  private volatile String difference;

  TailApprovals(Cluster senders) {
    this.senders = senders;
  }

  /** Begins the wait. */
  public void require() {
    isWaiting = true;
  }

  /** Takes the first entry in which a sender's log differs from the copy, or 0 for an approval. */
  void onVerdict(int sender, long entry) {
    if (!isWaiting || difference != null) {
      return;
    }
    approvers.set(sender, entry == 0);
    objectors.set(sender, entry != 0);
    if (senders.stakeOf(approvers::get) >= senders.honestStake()) {
      isWaiting = false;
    } else if (senders.stakeOf(objectors::get) >= senders.honestStake()) {
      difference = "in entry " + entry;
    }
  }

  /** Returns whether the copy may count as one of this sender's log. */
  public boolean isApprovedBy(int sender) {
    return !isWaiting || approvers.get(sender);
  }

  /**
   * Returns where enough senders' logs differ from the copy, or null. The wait then never ends,
   * because the receiver may already hold entries of those logs. Any thread may call this.
   */
  public String difference() {
    return difference;
  }

  /** Any thread may call this. */
  public boolean isWaiting() {
    return isWaiting;
  }
}
