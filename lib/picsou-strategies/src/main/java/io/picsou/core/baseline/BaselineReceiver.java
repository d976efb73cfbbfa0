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
 * The receiving half of all-to-all, and what those of leader-to-leader and OTU build on: takes
 * entries from senders, drops what it has already, delivers in order, and acknowledges to every
 * sender at Picsou's pace (docs/protocol.md, sections 5 and 11).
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

  /** Takes in what a sender sent; false for a message that it does not send. */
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

  /** Takes in what a local peer sent; false for a message that it does not send. */
  boolean onPeerMessage(int peer, Message message, long nowNanos) {
    return false;
  }

  /** Takes in entries that a local peer forwarded. */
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

  /** Is told of every new part, whether or not the window had room for it. */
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

  /** Whether it knows of an entry that it lacks. */
  boolean hasMissingEntries() {
    return store.highest() > store.held();
  }

  /** Does what else is due; returns when something will be again. */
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
