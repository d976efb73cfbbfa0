package io.picsou.transport.peer;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.picsou.core.pace.CongestionTimer;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Messages;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Wire;

/**
 * An endpoint's state for one peer: the current session, if any, and the send queue. Only the
 * driver thread may use it, unless a method says otherwise.
 */
public final class RemotePeer {
  private static final Wire.Batch PING = Wire.Batch.newBuilder().setPing(true).build();

  private final Peer peer;
  private final String address;
  private final Outbox outbox;
  private final CongestionTimer congestion;
  private final PeerConnectionState state = new PeerConnectionState(this);
  private volatile PeerSession session;
  private long incarnation;
  private boolean confirmsEnd;

  /**
   * Whether messages are queued for the peer. This holds while it is connected, and also during the
   * grace period after the start, because peers that start together need a moment to connect.
   */
  private boolean queueing = true;

  private boolean challenged;
  private long challengedAtNanos;
  private boolean arrivalReported;
  private long arrivalReportedAtNanos;

  /** When the queue last drained or was not congested. */
  private long movedAtNanos;

  private long batchesSent;
  private long plainBytesSent;
  private long wireBytesSent;
  private long droppedWhileDown;

  /** Whether the peer is in the network's list of busy peers. */
  private boolean busy;

  private volatile String logRefusal;
  private volatile long dropped;
  private volatile long queuedBytes;

  RemotePeer(Peer peer, String address, Outbox outbox) {
    this.peer = peer;
    this.address = address;
    this.outbox = outbox;
    this.congestion = new CongestionTimer(outbox.capacityBytes());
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

  /** Returns the size of all sent batches before compression. */
  long plainBytesSent() {
    return plainBytesSent;
  }

  long wireBytesSent() {
    return wireBytesSent;
  }

  long dropped() {
    return dropped;
  }

  void connected(PeerSession accepted, Wire.Hello hello) {
    accepted.accept(peer);
    session = accepted;
    incarnation = hello.getIncarnation();
    confirmsEnd = hello.getConfirmsEnd();
    if (!hello.getVouches()) {
      outbox.discardVouches();
    }
    challenged = false;
    queueing = true;
    logRefusal = null;
    state.connected();
  }

  /**
   * Sends a fingerprint to a connected peer, ahead of all queued messages. That needs no flow
   * control, because a fingerprint grows only a few times.
   */
  void announce(LogFingerprint fingerprint) {
    if (session != null && fingerprint.length() > 0) {
      session.send(
          Wire.Batch.newBuilder()
              .setFingerprint(ByteString.copyFrom(fingerprint.toBytes()))
              .build());
    }
  }

  /** Sends the end of a log to a connected peer, ahead of all queued messages. */
  void send(Wire.LogEnd end) {
    if (session != null) {
      session.send(Wire.Batch.newBuilder().setLogEnd(end).build());
    }
  }

  /** Sends a verdict to a connected receiver, ahead of all queued messages. */
  void send(CopyVerdict verdict) {
    if (session != null) {
      session.send(Wire.Batch.newBuilder().setVerdict(verdict.toWire()).build());
    }
  }

  boolean confirmsEnd() {
    return confirmsEnd;
  }

  /** Any thread may call this. */
  boolean isConnected() {
    return state.isConnected();
  }

  /**
   * Returns why the peer has refused this endpoint's log, or null if it has not since it last
   * connected. Any thread may call this.
   */
  String logRefusal() {
    return logRefusal;
  }

  /** Returns whether the peer has ever been connected. Any thread may call this. */
  boolean wasEverConnected() {
    return state.connections() > 0;
  }

  /**
   * Forgets the session and discards the queued messages, because the peer may have restarted and
   * lost its state.
   *
   * @param misconfigured whether the problem needs a change of configuration
   */
  void disconnected(String reason, boolean misconfigured, long nowNanos) {
    session = null;
    if (LogDifferences.isRefusedLog(reason)) {
      logRefusal = reason;
    }
    stopQueueingIfDown();
    state.disconnected(reason, misconfigured, nowNanos);
  }

  /** Stops queueing messages until the peer connects. It has no effect on a connected peer. */
  void stopQueueingIfDown() {
    if (session == null) {
      queueing = false;
      outbox.clear();
    }
  }

  /**
   * Queues a message, or drops it if the peer is down. Returns true if the peer was not busy
   * before.
   */
  boolean add(Envelope envelope) {
    if (queueing) {
      outbox.add(envelope);
    } else if (Messages.hasEntries(envelope.message())) {
      droppedWhileDown++;
    }
    return markBusy();
  }

  private boolean markBusy() {
    boolean becameBusy = !busy;
    busy = true;
    return becameBusy;
  }

  /**
   * Writes queued messages while the stream is ready. It also tracks how long the peer has been
   * congested, so it must be called in every cycle while the peer is busy.
   *
   * @return whether the peer is still busy: messages are queued, or it has not yet recovered from
   *     congestion
   */
  boolean flush(long nowNanos) {
    long before = outbox.entryBytes();
    while (session != null && !outbox.isEmpty() && session.ready()) {
      Wire.Batch batch = outbox.next(nowNanos);
      int wireBytes = session.sendCompressed(batch, nowNanos);
      outbox.onSent(batch.getSerializedSize(), wireBytes, nowNanos);
      wireBytesSent += wireBytes;
      plainBytesSent += batch.getSerializedSize();
      batchesSent++;
    }
    if (!congestion.lasts() || outbox.entryBytes() < before) {
      movedAtNanos = nowNanos;
    }
    congestion.observe(outbox.congested(), before - outbox.entryBytes(), nowNanos);
    queuedBytes = outbox.entryBytes();
    dropped = outbox.dropped() + droppedWhileDown;
    busy = !outbox.isEmpty() || congestion.lasts();
    return busy;
  }

  /**
   * Returns the time at which {@link #warrantsPause} turns false unless the peer makes progress.
   */
  long deadlineNanos(long nowNanos) {
    return congestion.deadlineNanos(outbox.congested(), nowNanos);
  }

  /** Returns whether the peer is congested, and has accepted nothing for a whole pause. */
  boolean isStuck(long nowNanos) {
    return congestion.lasts() && nowNanos - movedAtNanos >= CongestionTimer.MAX_PAUSE_NANOS;
  }

  /** Returns whether the peer has caused so many pauses that it would set the pace. */
  boolean isPersistentlySlow() {
    return congestion.isPersistent();
  }

  /** Returns whether the peer's queue is more than half full. */
  boolean congested() {
    return outbox.congested();
  }

  /**
   * Returns whether the peer is congested, but not for so long that the endpoint has stopped
   * waiting for it.
   */
  boolean warrantsPause(long nowNanos) {
    return congestion.isWorthAPause(outbox.congested(), nowNanos);
  }

  /**
   * Returns whether a caller is the same endpoint as the connected one, and is merely reconnecting.
   */
  boolean isIncarnation(long other) {
    return incarnation == other;
  }

  /** Pings the connected peer, because another caller claims the same replica ID. */
  void challenge(long nowNanos) {
    if (!challenged) {
      challenged = true;
      challengedAtNanos = nowNanos;
      session.send(PING);
    }
  }

  /** Records that a batch has arrived or is arriving, which answers any pending challenge. */
  void recordActivity() {
    challenged = false;
  }

  /** Returns true at most once per interval, to limit the reports of an arriving batch. */
  boolean mayReportArrival(long intervalNanos, long nowNanos) {
    if (arrivalReported && nowNanos - arrivalReportedAtNanos < intervalNanos) {
      return false;
    }
    arrivalReported = true;
    arrivalReportedAtNanos = nowNanos;
    return true;
  }

  /**
   * Returns whether the ping of {@link #challenge} has been unanswered for longer than the given
   * time.
   */
  boolean silentFor(long nanos, long nowNanos) {
    return challenged && nowNanos - challengedAtNanos > nanos;
  }

  void close(Status status) {
    if (session != null) {
      session.close(status);
    }
  }

  /** Returns the peer's metrics. Any thread may call this. */
  public PeerMetrics metrics() {
    return new PeerMetrics(
        state.isConnected() ? 1 : 0, state.state(), state.connections(), queuedBytes, dropped);
  }

  /** Returns a readable status. Any thread may call this. */
  String status() {
    return this + ": " + state.state() + ", " + queuedBytes + " B queued, " + dropped + " dropped";
  }

  @Override
  public String toString() {
    return address.isEmpty() ? peer.toString() : peer + " at " + address;
  }
}
