package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractReceiver;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.quack.AckPacer;

/**
 * The receiver of all-to-all, and the base class of the receivers of leader-to-leader and OTU
 * (docs/protocol.md, sections 5 and 11). It stores entries from senders, drops duplicates, delivers
 * in order, and acknowledges to every sender at the same rate as Picsou.
 */
public class BaselineReceiver extends AbstractReceiver {
  private final AckPacer senderAcks;

  /**
   * @param self this replica's id in the receiving cluster
   * @param delivered everything up to this sequence was delivered before, durably
   */
  public BaselineReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, self, options, 0, delivered);
    this.senderAcks = pacer(link.sending().size(), options);
  }

  static AckPacer pacer(int targets, LinkOptions options) {
    return pacer(targets, options.ackInterval().toNanos(), options);
  }

  @Override
  protected final boolean onMessage(Peer peer, Message message, long nowNanos) {
    return peer.side() == Side.SENDING
        ? onSenderMessage(peer.replica(), message, nowNanos)
        : onPeerMessage(peer.replica(), message, nowNanos);
  }

  /** Handles a message from a sender. Returns false if a sender never sends such a message. */
  boolean onSenderMessage(int sender, Message message, long nowNanos) {
    if (message instanceof Message.Data data) {
      entriesReceived += add(data.frame());
    } else if (message instanceof Message.Probe) {
      acknowledge(Peer.sender(sender));
    } else {
      return false;
    }
    return true;
  }

  /** Handles a message from a peer. Returns false if a peer never sends such a message. */
  boolean onPeerMessage(int peer, Message message, long nowNanos) {
    return false;
  }

  /** Stores entries that a peer has forwarded. */
  final void addForwarded(Frame frame) {
    entriesFromPeers += add(frame);
  }

  /** Stores the new entries of a frame, and returns how many there are. */
  private int add(Frame frame) {
    int added = 0;
    for (Frame part : missingOf(frame)) {
      added += part.count();
      store(part, null);
      onNew(part);
    }
    return added;
  }

  /** Called for every new part of a frame, even if the window had no room for it. */
  void onNew(Frame part) {}

  @Override
  protected final long retainAfter() {
    return store.delivered();
  }

  final void acknowledge(Peer peer) {
    acknowledge(peer, new Message.Acknowledge(ack()));
  }

  @Override
  protected void onStateChanged() {
    senderAcks.changed();
  }

  boolean hasMissingEntries() {
    return store.highest() > store.held();
  }

  /** Does the subclass's work that is due, and returns its next deadline. */
  long runExtraTimers(long nowNanos) {
    return Long.MAX_VALUE;
  }

  @Override
  protected final long runTimers(long nowNanos) {
    int sender = senderAcks.poll(nowNanos, hasMissingEntries());
    if (sender >= 0) {
      acknowledge(Peer.sender(sender));
    }
    long more = runExtraTimers(nowNanos);
    return Math.min(more, senderAcks.deadlineNanos(nowNanos, hasMissingEntries()));
  }
}
