package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.RunningChecksum;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The senders that have {@link CopyTails compared} a receiver's copy with their log. The receiver
 * delivers nothing until they have a stake of r + 1 whenever the log may have been replaced: after
 * senders have restarted, and after it was <i>cut off</i>.
 *
 * <p>A receiver is cut off when it starts, and when it has lost all senders and a peer. Its peers
 * may then have accepted a restored log, because their copies were shorter. Otherwise it has
 * followed the same log as they have, so it also accepts a sender that can no longer compare it.
 *
 * <p>Only the driver thread may use this class once it has started, unless a method says otherwise.
 */
public final class TailApprovals {
  private final Cluster senders;
  private final int peers;
  private final DeliveredTail copy;
  private final BitSet connectedSenders = new BitSet();
  private final BitSet connectedPeers = new BitSet();
  private final BitSet approvers = new BitSet();
  private final BitSet objectors = new BitSet();

  /** The checksum that each sender was asked about. */
  private final Map<Integer, RunningChecksum> asked = new HashMap<>();

  private boolean isEnabled;
  private boolean isCutOff = true;
  private volatile boolean isWaiting;
  private volatile String difference;

  TailApprovals(Link link, DeliveredTail copy) {
    this.senders = link.sending();
    this.peers = link.receiving().size() - 1;
    this.copy = copy;
  }

  /** Makes the receiver wait for approvals. Call it once the copy is described. */
  public void enable() {
    isEnabled = true;
    onConnection();
  }

  /**
   * @param hasRestarted whether it is another incarnation than the last one of this sender
   */
  void onSenderConnected(int sender, boolean hasRestarted) {
    connectedSenders.set(sender);
    asked.put(sender, copy.checksum());
    if (hasRestarted) {
      approvers.clear(sender);
      objectors.clear(sender);
    }
    if (hasRestarted || isCutOff) {
      onConnection();
    }
    if (copy.checksum().last() == 0) {
      onVerdict(sender, CopyVerdict.APPROVAL);
    }
  }

  void onPeerConnected(int peer) {
    connectedPeers.set(peer);
    if (isCutOff) {
      onConnection();
    }
  }

  /** A sender that is not connected may have restarted with another log. */
  private void onConnection() {
    approvers.and(connectedSenders);
    isWaiting |= isEnabled && copy.isComparable() && !isQuorum(approvers);
    isCutOff &= isWaiting;
  }

  void onDisconnected(Peer peer) {
    (peer.side() == Side.SENDING ? connectedSenders : connectedPeers).clear(peer.replica());
    if (connectedSenders.isEmpty() && connectedPeers.cardinality() < peers) {
      isCutOff = true;
      approvers.clear();
    }
  }

  /** Returns whether a sender that has just connected should send a verdict. */
  boolean awaitsVerdictOf(int sender) {
    return isEnabled && !approvers.get(sender);
  }

  void onVerdict(int sender, CopyVerdict verdict) {
    RunningChecksum own = asked.get(sender);
    if (difference != null || own == null) {
      return;
    }
    String objection = objection(sender, verdict, own);
    objectors.set(sender, objection != null);
    approvers.set(sender, objection == null && !(verdict.abstains() && isCutOff));
    if (isQuorum(approvers)) {
      isWaiting = false;
      isCutOff = false;
    } else if (isWaiting && isQuorum(objectors)) {
      difference = objection;
    }
    RunningChecksum theirs = verdict.checksum();
    if (objection == null && theirs != null && theirs.last() == own.last()) {
      copy.learn(sender, own, theirs);
    }
  }

  /** A replica that was repaired from another one has that one's checksum from then on. */
  private String objection(int sender, CopyVerdict verdict, RunningChecksum own) {
    String objection = verdict.objectionTo(own);
    return objection != null || copy.origins().expects(own, verdict.checksum())
        ? objection
        : verdict.objectionTo(copy.origins().convert(own, sender));
  }

  private boolean isQuorum(BitSet some) {
    return senders.stakeOf(some::get) >= senders.honestStake();
  }

  /** Returns whether the copy may count as one of this sender's log. */
  public boolean isApprovedBy(int sender) {
    return approvers.get(sender) || (!isWaiting && !objectors.get(sender));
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
