package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.vouch.RunningChecksum;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The senders that have {@link CopyTails compared} a receiver's copy with their log. The receiver
 * delivers nothing until they have a stake of r + 1 whenever the log may have been replaced: after
 * senders have restarted, and after it was <i>cut off</i>.
 *
 * <p>A receiver is cut off when it starts, and when it has lost all senders and a peer. Its peers
 * may then have accepted a restored log, because their copies were shorter. Otherwise it has
 * followed the same log as they have, so it also accepts a sender that <i>abstains</i> because it
 * lacks the entries after the copy. A receiver that was cut off checks such a sender itself, with
 * the {@link UnapprovedEntries entries} that its peers supply.
 *
 * <p>Only the driver thread may use this class once it has started, unless a method says otherwise.
 */
public final class TailApprovals {
  private static final Logger LOG = LoggerFactory.getLogger(TailApprovals.class);

  private final String link;
  private final Cluster senders;
  private final int peers;
  private final DeliveredTail copy;
  private final BitSet connectedSenders = new BitSet();
  private final BitSet connectedPeers = new BitSet();
  private final BitSet approvers = new BitSet();
  private final BitSet objectors = new BitSet();
  private final BitSet abstainers = new BitSet();

  /** The checksum that each sender was asked about. */
  private final Map<Integer, RunningChecksum> asked = new HashMap<>();

  /** The checksums of later entries that abstaining senders have named. */
  private final Map<Integer, RunningChecksum> targets = new TreeMap<>();

  private final UnapprovedEntries unapproved;

  private boolean isEnabled;
  private boolean isCutOff = true;
  private volatile boolean isWaiting;
  private volatile String difference;

  /**
   * @param maxHeldBytes limits the entries that are held back to check an abstaining sender
   */
  TailApprovals(Link link, DeliveredTail copy, long maxHeldBytes) {
    this.link = link.id();
    this.unapproved = new UnapprovedEntries(maxHeldBytes);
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
    targets.remove(sender);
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
    abstainers.and(connectedSenders);
    targets.keySet().removeIf(sender -> !connectedSenders.get(sender));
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
    targets.remove(sender);
    if (asked.containsKey(sender)) {
      count(sender, verdict, asked.get(sender));
    }
    if (isWaiting && verdict.abstains() && !approvers.get(sender) && verdict.checksum() != null) {
      LOG.warn(
          "link {}: sender {} no longer has the entries after {}, so this receiver waits until a peer"
              + " supplies those up to {}. If none does, see docs/repair-log-files.md#fill-a-copy",
          link,
          sender,
          copy.checksum().last(),
          verdict.checksum().last());
      targets.put(sender, verdict.checksum());
    }
  }

  /** Takes the entries that lead to the checksums of abstaining senders, and checks those. */
  public void checkAbstainers(Supplier<Frame> entries) {
    if (targets.isEmpty()) {
      return;
    }
    for (Map.Entry<Integer, RunningChecksum> each : new TreeMap<>(targets).entrySet()) {
      int sender = each.getKey();
      RunningChecksum target = each.getValue();
      Frame next;
      while (isWaiting
          && !unapproved.reaches(target.last())
          && unapproved.hasRoom()
          && (next = entries.get()) != null) {
        unapproved.add(next);
      }
      if (unapproved.reaches(target.last())) {
        targets.remove(sender);
        RunningChecksum own = unapproved.extend(copy.checksum(), target.last());
        if (copy.origins().convert(own, sender).isComparableTo(target)) {
          count(sender, new CopyVerdict(0, target, false), own);
        }
      }
    }
  }

  /** Returns whether {@link #checkAbstainers} has taken entries that are not released yet. */
  public boolean holdsEntries() {
    return !unapproved.isEmpty();
  }

  /** Returns the next of those entries, or null. Call it only while the receiver does not wait. */
  public Frame release() {
    return unapproved.poll();
  }

  private void count(int sender, CopyVerdict verdict, RunningChecksum own) {
    if (difference != null) {
      return;
    }
    String objection = objection(sender, verdict, own);
    objectors.set(sender, objection != null);
    abstainers.set(sender, verdict.abstains());
    approvers.set(sender, objection == null && !(verdict.abstains() && isCutOff));
    if (isQuorum(approvers)) {
      approvers.or(abstainers); // They are not asked again while they stay connected.
      isWaiting = false;
      isCutOff = false;
      targets.clear();
    } else if (isWaiting && isQuorum(objectors)) {
      difference = objection;
    } else if (objection != null) {
      LOG.warn(
          "link {}: the log of sender {} differs from the copy {}, so it cannot approve the copy. See"
              + " docs/repair-log-files.md#the-replicas-logs-differ",
          link,
          sender,
          objection);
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
