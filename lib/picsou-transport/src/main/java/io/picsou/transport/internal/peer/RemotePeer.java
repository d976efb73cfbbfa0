package io.picsou.transport.internal.peer;

import io.grpc.Status;
import io.picsou.core.pace.Congestion;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.Wire;

/**
 * One peer as an endpoint sees it: the session with it, if there is one, and what waits to be sent.
 * Driver thread only, but for {@link #status}.
 */
public final class RemotePeer {
  private static final Wire.Batch PING = Wire.Batch.newBuilder().setPing(true).build();

  private final Peer peer;
  private final String address;
  private final Outbox outbox;
  private final Congestion congestion;
  private final PeerConnectionState presence = new PeerConnectionState(this);
  private PeerSession session;
  private long incarnation;

  /**
   * Whether messages are kept for the peer: while it is connected, and at first, because peers that
   * start together take a moment to find each other.
   */
  private boolean expected = true;

  private boolean challenged;
  private long challengedAtNanos;
  private long batchesSent;
  private long droppedWhileAway;

  /** Whether the network has it among those that something waits for. */
  private boolean busy;

  private volatile long dropped;
  private volatile long queuedBytes;

  RemotePeer(Peer peer, String address, Outbox outbox) {
    this.peer = peer;
    this.address = address;
    this.outbox = outbox;
    this.congestion = new Congestion(outbox.capacityBytes());
  }

  public Peer peer() {
    return peer;
  }

  String address() {
    return address;
  }

  PeerSession session() {
    return session;
  }

  long batchesSent() {
    return batchesSent;
  }

  long dropped() {
    return dropped;
  }

  void connected(PeerSession accepted, Wire.Hello hello) {
    accepted.accept(peer);
    session = accepted;
    incarnation = hello.getIncarnation();
    if (!hello.getVouches()) {
      outbox.withoutVouches();
    }
    challenged = false;
    expected = true;
    presence.connected();
  }

  /** Whether it has ever been connected. Any thread. */
  boolean met() {
    return presence.connections() > 0;
  }

  /**
   * Forgets the session and what was meant for it: the peer may have lost its memory.
   *
   * @param wrong whether it will not come back by itself
   */
  void disconnected(String why, boolean wrong, long nowNanos) {
    session = null;
    stopWaiting();
    presence.away(why, wrong, nowNanos);
  }

  /** Keeps nothing for a peer that is not there; without effect on one that is. */
  void stopWaiting() {
    if (session == null) {
      expected = false;
      outbox.clear();
    }
  }

  /** Returns whether it is busy from now on, and was not before. */
  boolean add(Envelope envelope) {
    if (expected) {
      outbox.add(envelope);
    } else if (Outbox.hasEntries(envelope.message())) {
      droppedWhileAway++;
    }
    boolean news = !busy;
    busy = true;
    return news;
  }

  /**
   * Writes what there is, as long as the connection takes it. Also notes since when the peer has
   * been congested, so it is to be called in every cycle while it is busy.
   *
   * @return whether it still is: something waits, or it has not taken enough since it was congested
   */
  boolean flush(long nowNanos) {
    long before = outbox.entryBytes();
    while (session != null && !outbox.isEmpty() && session.ready()) {
      session.send(outbox.next());
      batchesSent++;
    }
    congestion.observe(outbox.congested(), before - outbox.entryBytes(), nowNanos);
    queuedBytes = outbox.entryBytes();
    dropped = outbox.dropped() + droppedWhileAway;
    busy = !outbox.isEmpty() || congestion.lasts();
    return busy;
  }

  /** When {@link #worthAPause} changes by itself. */
  long deadlineNanos(long nowNanos) {
    return congestion.deadlineNanos(outbox.congested(), nowNanos);
  }

  /** Whether so much waits for the peer that whoever makes entries should pause. */
  boolean congested() {
    return outbox.congested();
  }

  /** Whether the peer is slow, and a pause is of use ({@link Congestion}). */
  boolean worthAPause(long nowNanos) {
    return congestion.isWorthAPause(outbox.congested(), nowNanos);
  }

  /** Whether a newcomer is the endpoint that is connected already and just reconnects. */
  boolean isIncarnation(long other) {
    return incarnation == other;
  }

  /** Asks the connected peer for a sign of life, because somebody else claims to be it. */
  void challenge(long nowNanos) {
    if (!challenged) {
      challenged = true;
      challengedAtNanos = nowNanos;
      session.send(PING);
    }
  }

  void heard() {
    challenged = false;
  }

  /** Whether the challenge stayed unanswered for so long. */
  boolean silentFor(long nanos, long nowNanos) {
    return challenged && nowNanos - challengedAtNanos > nanos;
  }

  void close(Status status) {
    if (session != null) {
      session.close(status);
    }
  }

  /** Any thread. */
  public PeerMetrics figures() {
    return new PeerMetrics(
        presence.isConnected() ? 1 : 0,
        presence.state(),
        presence.connections(),
        queuedBytes,
        dropped);
  }

  /** For people. Any thread. */
  String status() {
    return this
        + ": "
        + presence.state()
        + ", "
        + queuedBytes
        + " B queued, "
        + dropped
        + " dropped";
  }

  @Override
  public String toString() {
    return address.isEmpty() ? peer.toString() : peer + " at " + address;
  }
}
