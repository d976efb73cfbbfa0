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

/**
 * The base class of receivers that store entries, deliver them in order and acknowledge them. It
 * also keeps the counters.
 */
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
   * @param retentionBytes the size of the buffer of delivered entries that peers can fetch
   * @param delivered all entries up to this one were delivered durably before the start
   */
  protected AbstractReceiver(
      Link link, int self, LinkOptions options, long retentionBytes, long delivered) {
    super(link, Peer.receiver(self));
    this.store = new EntryStore(options.receiveWindowBytes(), retentionBytes, delivered);
    this.phi = options.phi();
    this.fromMemory = options.acks() == LinkOptions.Acks.MEMORY;
    this.durable = delivered;
  }

  /** Creates a pacer for acknowledgments to the given number of replicas. */
  protected static AckPacer pacer(int targets, long intervalNanos, LinkOptions options) {
    return new AckPacer(targets, intervalNanos, AckPacer.refreshNanos(options));
  }

  /**
   * Does all work that is due, and returns the next deadline. It runs after every message and every
   * tick.
   */
  protected abstract long runTimers(long nowNanos);

  /** Called when the last acknowledgment has become out of date. */
  protected abstract void onStateChanged();

  /**
   * Returns the sequence number after which delivered entries should be retained for peers, if
   * there is room.
   */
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

  /**
   * Returns the parts of a frame that have not arrived before, and counts the rest as duplicates.
   */
  protected final List<Frame> missingOf(Frame frame) {
    List<Frame> missing = store.missingOf(frame);
    duplicates += frame.count() - missing.stream().mapToInt(Frame::count).sum();
    return missing;
  }

  /** Stores new entries. Returns false, and counts them as dropped, if the window is full. */
  protected final boolean store(Frame part, Peer from) {
    boolean stored = store.add(part, from);
    if (stored) {
      onStateChanged();
    } else {
      dropped += part.count();
    }
    return stored;
  }

  /** Returns whether all deliverable entries have been delivered and are durable. */
  protected final boolean isFullyDurable() {
    return durable == store.held();
  }

  /**
   * Skips the missing entries before a sequence number. They are acknowledged as durable from now
   * on.
   */
  protected final void skipTo(long sequence) {
    store.skipTo(sequence);
    durable = sequence - 1;
    onStateChanged();
  }

  /** Returns an acknowledgment of the current state. */
  protected final Ack ack() {
    return ack(phi);
  }

  /** Returns an acknowledgment whose φ-list covers at most the given number of entries. */
  protected final Ack ack(int listed) {
    return new Ack(fromMemory ? store.held() : durable, store.held(), store.phiList(listed));
  }

  protected final void acknowledge(Peer peer, Message.Acknowledge message) {
    if (peer.side() == Side.SENDING) {
      acksSent++;
    }
    transmit(peer, message);
  }

  protected final void forward(int peer, Frame part, Ack mine) {
    entriesForwarded += part.count();
    transmit(Peer.receiver(peer), new Message.Forward(part, mine));
  }

  /** Requests an inclusive range of entries. */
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
