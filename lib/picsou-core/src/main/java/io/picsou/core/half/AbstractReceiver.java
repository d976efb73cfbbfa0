package io.picsou.core.half;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverCounters;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.Side;
import io.picsou.core.quack.AckPacer;
import java.util.List;

/** A receiver that stores entries, delivers them in order and counts what it does. */
public abstract class AbstractReceiver extends AbstractProtocol implements ReceiverProtocol {
  protected final EntryStore store;
  private final int phi;
  private final boolean fromMemory;
  private long durable;
  private long deadlineNanos = Long.MAX_VALUE;

  protected long entriesReceived;
  protected long entriesFromPeers;
  protected long dropped;
  private long duplicates;
  private long entriesForwarded;
  private long fetches;
  private long acksSent;

  /**
   * @param retentionBytes how much it keeps for its peers
   * @param delivered everything up to this sequence was delivered before, durably
   */
  protected AbstractReceiver(
      Link link, int self, LinkOptions options, long retentionBytes, long delivered) {
    super(link, Peer.receiver(self));
    this.store = new EntryStore(options.receiveWindowBytes(), retentionBytes, delivered);
    this.phi = options.phi();
    this.fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    this.durable = delivered;
  }

  /** Acknowledges to others at the configured pace. */
  protected static AckPacer pacer(int targets, long intervalNanos, LinkOptions options) {
    long refresh =
        Math.max(options.ackInterval().toNanos(), options.minReorderWindow().toNanos() / 2);
    return new AckPacer(targets, intervalNanos, refresh);
  }

  /** Does what is due; returns when something will be due again. */
  protected abstract long runTimers(long nowNanos);

  /** This receiver has more than it acknowledged last. */
  protected abstract void onStateChanged();

  /** Everything after this sequence is retained for peers, as far as there is room. */
  protected abstract long retainAfter();

  @Override
  public final void handle(Envelope envelope, long nowNanos) {
    super.handle(envelope, nowNanos);
    tick(nowNanos);
  }

  @Override
  public final void tick(long nowNanos) {
    deadlineNanos = runTimers(nowNanos);
  }

  @Override
  public final long nextDeadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public Frame deliver() {
    Frame next = store.deliver();
    if (next != null) {
      store.release(retainAfter());
    }
    return next;
  }

  @Override
  public final long delivered() {
    return store.delivered();
  }

  @Override
  public void durable(long sequence, long nowNanos) {
    if (sequence > store.delivered()) {
      throw new IllegalArgumentException(
          "entry " + sequence + " cannot be durable, only " + store.delivered() + " was delivered");
    }
    if (sequence > durable) {
      durable = sequence;
      onStateChanged();
    }
    tick(nowNanos);
  }

  /** The parts of a frame that are new here. */
  protected final List<Frame> missingOf(Frame frame) {
    List<Frame> missing = store.missingOf(frame);
    duplicates += frame.count() - missing.stream().mapToInt(Frame::count).sum();
    return missing;
  }

  /** Stores a new part if the window has room for it; false if it has not. */
  protected final boolean store(Frame part, Peer from) {
    boolean stored = store.add(part, from);
    if (stored) {
      onStateChanged();
    } else {
      dropped += part.count();
    }
    return stored;
  }

  /** Whether all that has arrived in order is delivered and durable. */
  protected final boolean isFullyDurable() {
    return durable == store.held();
  }

  /** Gives up what is missing before an entry, and goes on there. */
  protected final void skipTo(long sequence) {
    store.skipTo(sequence);
    durable = sequence - 1;
    onStateChanged();
  }

  /** What this receiver has. */
  protected final Ack ack() {
    return new Ack(fromMemory ? store.held() : durable, store.held(), store.phiList(phi));
  }

  protected final void acknowledge(Peer peer, Message.Acknowledge message) {
    acksSent += peer.side() == Side.SENDING ? 1 : 0;
    transmit(peer, message);
  }

  protected final void forward(int peer, Frame part, Ack mine) {
    entriesForwarded += part.count();
    transmit(Peer.receiver(peer), new Message.Forward(part, mine));
  }

  /** Asks for entries, both ends included. */
  protected final void fetch(Peer peer, long first, long last, Ack mine) {
    fetches++;
    transmit(peer, new Message.Fetch(first, last, mine));
  }

  @Override
  public final ReceiverCounters counters() {
    return new ReceiverCounters(
        entriesReceived,
        entriesFromPeers,
        duplicates,
        dropped,
        entriesForwarded,
        fetches,
        acksSent);
  }
}
