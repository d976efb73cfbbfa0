package io.picsou.sim.experiment;

import io.picsou.core.pace.CongestionTimer;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection from one replica to another, which models the transport's outbox. Messages are
 * batched. A new acknowledgment replaces the queued one, and is sent before entries. Entries wait
 * while the connection's flow control window is full.
 */
final class Channel {
  /** Messages that are sent together. */
  record Batch(Channel channel, List<Envelope> messages, int bytes, long entries) {
    boolean carriesEntries() {
      return entries > 0;
    }
  }

  private final Testbed.Batching batching;
  private final CongestionTimer congestion;
  private final WireBytes sizes = new WireBytes();
  private final ExperimentNode<?> from;
  private final Peer to;
  private final ArrayDeque<Envelope> entries = new ArrayDeque<>();
  private final ArrayDeque<Envelope> requests = new ArrayDeque<>();
  private Envelope acknowledge;
  private Envelope probe;
  private long entryBytes;
  private long inFlightBytes;
  private long oldestNanos;
  private boolean wakeScheduled;

  Channel(Testbed.Batching batching, ExperimentNode<?> from, Peer to) {
    this.batching = batching;
    this.congestion = new CongestionTimer(batching.queueBytes());
    this.from = from;
    this.to = to;
  }

  ExperimentNode<?> from() {
    return from;
  }

  Peer to() {
    return to;
  }

  void add(Envelope envelope, long nowNanos) {
    if (isEmpty()) {
      oldestNanos = nowNanos;
    }
    Message message = envelope.message();
    if (message instanceof Message.Acknowledge) {
      acknowledge = envelope;
    } else if (message instanceof Message.Probe) {
      probe = envelope;
    } else if (WireBytes.entries(message) > 0) {
      addEntries(envelope);
    } else {
      requests.add(envelope);
    }
    pump(nowNanos);
  }

  private void addEntries(Envelope envelope) {
    int bytes = sizes.of(envelope.message());
    if (!entries.isEmpty()
        && entryBytes + bytes > batching.queueBytes()
        && !from.poolHasRoom(bytes)) {
      from.dropped();
      return;
    }
    entries.add(envelope);
    entryBytes += bytes;
    from.queued(bytes);
  }

  /** Sends what is due. */
  void pump(long nowNanos) {
    long before = entryBytes;
    transmit(nowNanos);
    congestion.observe(congested(), before - entryBytes, nowNanos);
  }

  private void transmit(long nowNanos) {
    while (!isEmpty() && inFlightBytes < batching.windowBytes()) {
      long lingered = nowNanos - oldestNanos;
      if (entryBytes < batching.bytes() && lingered < batching.lingerNanos()) {
        wakeIn(batching.lingerNanos() - lingered);
        return;
      }
      Batch next = next();
      inFlightBytes += next.carriesEntries() ? next.bytes() : 0;
      from.transmit(next);
    }
  }

  private void wakeIn(long nanos) {
    if (!wakeScheduled) {
      wakeScheduled = true;
      from.later(nanos, this::woken);
    }
  }

  private void woken(long nowNanos) {
    wakeScheduled = false;
    pump(nowNanos);
  }

  /** Frees the flow control window after the other end has processed a batch with entries. */
  void onConfirmed(Batch batch, long nowNanos) {
    inFlightBytes -= batch.bytes();
    pump(nowNanos);
  }

  /** Returns whether the queue is more than half full. */
  boolean congested() {
    return entryBytes > batching.queueBytes() / 2;
  }

  /** Returns whether the producer of entries should pause for this connection. */
  boolean worthAPause(long nowNanos) {
    return congestion.isWorthAPause(congested(), nowNanos);
  }

  boolean isPersistentlySlow() {
    return congestion.isPersistent();
  }

  /** Returns when the pause times out. */
  long deadlineNanos(long nowNanos) {
    return congestion.deadlineNanos(congested(), nowNanos);
  }

  private boolean isEmpty() {
    return entries.isEmpty() && requests.isEmpty() && acknowledge == null && probe == null;
  }

  /**
   * Builds a batch of all control messages, followed by entries up to the batch size. It always
   * takes the first queued frame.
   */
  private Batch next() {
    List<Envelope> messages = new ArrayList<>();
    if (acknowledge != null) {
      messages.add(acknowledge);
    }
    if (probe != null) {
      messages.add(probe);
    }
    messages.addAll(requests);
    acknowledge = null;
    probe = null;
    requests.clear();
    int bytes = WireBytes.BATCH;
    for (Envelope control : messages) {
      bytes += sizes.of(control.message());
    }
    return fill(messages, bytes);
  }

  private Batch fill(List<Envelope> messages, int controlBytes) {
    int bytes = 0;
    long count = 0;
    while (!entries.isEmpty()) {
      int size = sizes.of(entries.peek().message());
      if (bytes > 0 && bytes + size > batching.bytes()) {
        break;
      }
      Envelope next = entries.poll();
      messages.add(next);
      bytes += size;
      count += WireBytes.entries(next.message());
    }
    entryBytes -= bytes;
    from.queued(-bytes);
    return new Batch(this, messages, controlBytes + bytes, count);
  }
}
