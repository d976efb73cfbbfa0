package io.picsou.sim.net;

import io.picsou.core.protocol.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The connections from senders to receivers, byte by byte. Each is reliable and keeps the order, as
 * TCP does. Its speed is limited by its own path, by its sender's uplink, and by a line that all
 * connections share in turns. These limits may change while messages are on their way.
 */
public final class Lines {
  private static final long STEP_NANOS = 5_000_000;

  /** The transport reports a partly received message this often. */
  static final long REPORT_NANOS = 100_000_000;

  /** The transport collects messages for a batch this long. */
  private static final long LINGER_NANOS = 1_000_000;

  private static final int PACKET_BYTES = 1_400;

  /** A capacity, and the bytes that it still allows in the current step. */
  private static final class Limit {
    long bits;
    long bytesLeft;

    void refill() {
      bytesLeft =
          bits == NetworkOptions.UNLIMITED ? Long.MAX_VALUE : bits * STEP_NANOS / 8_000_000_000L;
    }
  }

  /** Messages that are written together. None of them departs before the last byte. */
  private static final class Batch {
    final List<Runnable> departures = new ArrayList<>();
    long openedAtNanos;
    int bytes;
    boolean entries;
  }

  private static final class Connection {
    final ArrayDeque<Batch> queue = new ArrayDeque<>();
    final Limit path = new Limit();
    long sentBytes;
    long reportedAtNanos;
  }

  private final EventQueue events;
  private final BiConsumer<Peer, Peer> arriving;
  private final int receivers;
  private final long pairBits;
  private final Limit shared = new Limit();
  private final Limit[] uplinks;
  private final Connection[] connections;

  /** The connections that have something to send, in the order of their next turns. */
  private final ArrayDeque<Integer> waiting = new ArrayDeque<>();

  private int turnBytes = PACKET_BYTES;
  private long sentInTurn;
  private int batchBytes;

  Lines(
      EventQueue events,
      int senders,
      int receivers,
      long pairBits,
      BiConsumer<Peer, Peer> arriving) {
    this.events = events;
    this.arriving = arriving;
    this.receivers = receivers;
    this.pairBits = pairBits;
    this.uplinks = new Limit[senders];
    this.connections = new Connection[senders * receivers];
    Arrays.setAll(uplinks, sender -> new Limit());
    Arrays.setAll(connections, index -> new Connection());
    Arrays.stream(connections).forEach(connection -> connection.path.bits = pairBits);
  }

  /** Sets the shared line's bits per second, and how much each connection sends in its turn. */
  public void share(long bits, int bytesPerTurn) {
    shared.bits = bits;
    turnBytes = bytesPerTurn;
  }

  /** Combines messages into batches of up to this size, as the transport does. */
  public void batch(int bytes) {
    batchBytes = bytes;
  }

  long pairBits() {
    return pairBits;
  }

  /** Limits one path, or restores its usual capacity if the bits are 0. */
  public void limitPath(Peer sender, Peer receiver, long bits) {
    connection(sender, receiver).path.bits = bits == 0 ? pairBits : bits;
  }

  /** Limits all paths of a sender together, or removes that limit if the bits are 0. */
  public void limitSender(Peer sender, long bits) {
    uplinks[sender.replica()].bits = bits;
  }

  /**
   * @param departure runs when the last byte has left the line
   */
  void send(Peer from, Peer to, int bytes, boolean entries, Runnable departure) {
    if (waiting.isEmpty()) {
      events.in(STEP_NANOS, this::step);
    }
    if (connection(from, to).queue.isEmpty()) {
      waiting.add(from.replica() * receivers + to.replica());
    }
    Batch batch = connection(from, to).queue.peekLast();
    if (batch == null
        || batch.bytes + bytes > batchBytes
        || events.nowNanos() - batch.openedAtNanos > LINGER_NANOS) {
      batch = new Batch();
      batch.openedAtNanos = events.nowNanos();
      connection(from, to).queue.add(batch);
    }
    batch.bytes += bytes;
    batch.entries |= entries;
    batch.departures.add(departure);
  }

  private Connection connection(Peer sender, Peer receiver) {
    return connections[sender.replica() * receivers + receiver.replica()];
  }

  private void step() {
    shared.refill();
    Arrays.stream(uplinks).forEach(Limit::refill);
    Arrays.stream(connections).forEach(connection -> connection.path.refill());
    for (int blocked = 0; blocked < waiting.size() && shared.bytesLeft > 0; ) {
      int index = waiting.peek();
      long sent = transmit(index, Math.max(1, turnBytes - sentInTurn));
      sentInTurn += sent;
      blocked = sent == 0 ? blocked + 1 : 0;
      boolean done = connections[index].queue.isEmpty();
      if (done || sent == 0 || sentInTurn >= turnBytes) {
        sentInTurn = 0;
        waiting.poll();
        if (!done) {
          waiting.add(index);
        }
      }
    }
    if (!waiting.isEmpty()) {
      events.in(STEP_NANOS, this::step);
    }
  }

  /** Sends as much of a connection's first batch as the limits allow, and returns how much. */
  private long transmit(int index, long maxBytes) {
    Connection connection = connections[index];
    Batch batch = connection.queue.peek();
    Limit uplink = uplinks[index / receivers];
    long allowed =
        Math.min(Math.min(shared.bytesLeft, uplink.bytesLeft), connection.path.bytesLeft);
    long bytes = Math.min(Math.min(allowed, maxBytes), batch.bytes - connection.sentBytes);
    shared.bytesLeft -= bytes;
    uplink.bytesLeft -= bytes;
    connection.path.bytesLeft -= bytes;
    connection.sentBytes += bytes;
    if (connection.sentBytes == batch.bytes) {
      connection.sentBytes = 0;
      connection.queue.poll().departures.forEach(Runnable::run);
    } else if (bytes > 0
        && batch.entries
        && events.nowNanos() - connection.reportedAtNanos >= REPORT_NANOS) {
      connection.reportedAtNanos = events.nowNanos();
      arriving.accept(Peer.sender(index / receivers), Peer.receiver(index % receivers));
    }
    return bytes;
  }
}
