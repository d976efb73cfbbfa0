package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.entry.Frame;
import io.picsou.core.half.AbstractProtocol;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.ReceiverCounters;
import io.picsou.core.protocol.ReceiverProtocol;
import io.picsou.core.protocol.Side;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/**
 * The receiver of one-shot (docs/protocol.md, section 11). It delivers what its senders sent in
 * ascending order, with gaps for lost entries and for those sent to other receivers. It waits for
 * late entries for one reordering window, or until the receive window is full. Entries that arrive
 * at a full window are dropped. It sends no acknowledgments.
 */
public final class OneShotReceiver extends AbstractProtocol implements ReceiverProtocol {
  private record Waiting(Frame frame, PartnerProgress from) {}

  private record Arrival(long last, long atNanos) {}

  private final long windowBytes;
  private final long reorderWindowNanos;
  private final Map<Integer, PartnerProgress> partners = new TreeMap<>();
  private final TreeMap<Long, Waiting> waiting = new TreeMap<>();
  private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
  private long waitingBytes;
  private long delivered;

  /** The wait for missing entries up to this one has timed out. */
  private long overdue;

  private long entriesReceived;
  private long duplicates;
  private long dropped;

  /**
   * @param self this replica's id in the receiving cluster
   * @param delivered entries up to this one are not delivered again
   */
  public OneShotReceiver(Link link, int self, LinkOptions options, long delivered) {
    super(link, Peer.receiver(self));
    this.windowBytes = options.receiveWindowBytes();
    this.reorderWindowNanos = options.minReorderWindow().toNanos();
    this.delivered = delivered;
    for (int sender = self; sender < link.sending().size(); sender += link.receiving().size()) {
      partners.put(sender, new PartnerProgress(delivered));
    }
  }

  @Override
  public void handle(Envelope envelope, long nowNanos) {
    super.handle(envelope, nowNanos);
    tick(nowNanos);
  }

  @Override
  protected boolean onMessage(Peer peer, Message message, long nowNanos) {
    PartnerProgress partner = peer.side() == Side.SENDING ? partners.get(peer.replica()) : null;
    if (partner == null || !(message instanceof Message.Data data)) {
      return false;
    }
    onData(partner, data, nowNanos);
    return true;
  }

  private void onData(PartnerProgress partner, Message.Data data, long nowNanos) {
    Frame frame = data.frame();
    partner.arrived(data.quacked(), frame.last());
    Waiting existing = waiting.get(frame.first());
    // The window stays full only if the driver is not consuming entries.
    boolean full = waitingBytes > windowBytes;
    if (full || frame.last() <= delivered) {
      dropped += frame.count();
    } else if (existing != null && existing.frame().last() >= frame.last()) {
      duplicates += frame.count();
    } else {
      waitingBytes += frame.sizeBytes() - (existing == null ? 0 : existing.frame().sizeBytes());
      waiting.put(frame.first(), new Waiting(frame, partner));
      arrivals.add(new Arrival(frame.last(), nowNanos));
    }
  }

  @Override
  public void tick(long nowNanos) {
    for (Arrival oldest = arrivals.peek(); oldest != null; oldest = arrivals.peek()) {
      boolean late = nowNanos - oldest.atNanos() >= reorderWindowNanos;
      if (!late && oldest.last() > delivered) {
        return;
      }
      if (late) {
        overdue = Math.max(overdue, oldest.last());
      }
      arrivals.remove();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return arrivals.isEmpty() ? Long.MAX_VALUE : arrivals.peek().atNanos() + reorderWindowNanos;
  }

  @Override
  public Frame deliver() {
    while (!waiting.isEmpty()) {
      Waiting head = waiting.firstEntry().getValue();
      Frame frame = head.frame();
      if (frame.last() > complete() && waitingBytes <= windowBytes) {
        return null;
      }
      waiting.pollFirstEntry();
      waitingBytes -= frame.sizeBytes();
      head.from().skip(frame.last());
      if (frame.last() > delivered) {
        Frame fresh = frame.slice(Math.max(frame.first(), delivered + 1), frame.last());
        delivered = fresh.last();
        entriesReceived += fresh.count();
        return fresh;
      }
      duplicates += frame.count();
    }
    return null;
  }

  /** Returns the sequence number up to which no further entries are expected. */
  private long complete() {
    long min = Long.MAX_VALUE;
    for (PartnerProgress partner : partners.values()) {
      min = Math.min(min, partner.complete());
    }
    return Math.max(overdue, min);
  }

  @Override
  public long delivered() {
    return delivered;
  }

  /** Only validates the argument, because this strategy has no acknowledgments. */
  @Override
  public void durable(long sequence, long nowNanos) {
    if (sequence > delivered) {
      throw new IllegalArgumentException(
          "entry " + sequence + " cannot be durable, only " + delivered + " was delivered");
    }
  }

  @Override
  public ReceiverCounters counters() {
    return new ReceiverCounters(entriesReceived, 0, duplicates, dropped, 0, 0, 0);
  }
}
