package io.picsou.transport.peer;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.PicsouLinkGrpc;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.BatchMarshaller;
import io.picsou.transport.grpc.GrpcFactory;
import io.picsou.transport.grpc.HandshakeLimits;
import io.picsou.transport.handshake.HandshakeValidator;
import io.picsou.transport.loop.Driver;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service of a receiver. It validates the hello of each peer that dials in, and accepts or
 * refuses the stream. gRPC's threads call {@link #exchange}, and the driver thread calls everything
 * else.
 *
 * <p>Of two callers with the same replica ID, at most one is a correct replica, so the second is
 * refused with ALREADY_EXISTS. However, the first connection may be stale, for example if its
 * process was killed and has restarted. A caller with the same incarnation therefore replaces its
 * old connection at once. For any other caller, the old connection is pinged. If it stays silent
 * for the connect timeout, the caller's next attempt is accepted. A connection on which a batch is
 * arriving is not silent, because the answer may be queued behind that batch. Keepalive would
 * detect a stale connection too, but later.
 */
public final class ConnectionAcceptor implements BindableService, PeerSession.Owner {
  /** The maximum number of streams that have not sent their hello yet. */
  static final int MAX_PENDING = HandshakeLimits.MAX_CONNECTIONS;

  private static final int MAX_REPORTED = 64;

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);

  private final PeerNetwork network;
  private final Driver driver;
  private final long timeoutNanos;
  private final HandshakeLimits limits;

  /** The streams that have not sent their hello yet, oldest first, with their deadlines. */
  private final Map<PeerSession, Long> pending = new LinkedHashMap<>();

  /**
   * The last logged reason for refusing each caller, so that it is not logged again. It holds at
   * most {@link #MAX_REPORTED} callers.
   */
  private final Map<Peer, String> reported = new HashMap<>();

  private long refusals;

  ConnectionAcceptor(PeerNetwork network, Driver driver) {
    this.network = network;
    this.driver = driver;
    this.timeoutNanos = network.identity().options().connection().connectTimeout().toNanos();
    // Twice the timeout, so that a call without a hello gets an error status before its socket
    // is closed.
    this.limits =
        new HandshakeLimits(
            network.identity().self() + " of link " + network.identity().link().id(),
            Duration.ofNanos(2 * timeoutNanos),
            network.identity().options().tls() != null);
  }

  /** Returns the limits that apply to a connection until its hello is accepted. */
  public HandshakeLimits limits() {
    return limits;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(PicsouLinkGrpc.SERVICE_NAME)
        .addMethod(BatchMarshaller.EXCHANGE, ServerCalls.asyncBidiStreamingCall(this::exchange))
        .build();
  }

  private StreamObserver<Wire.Batch> exchange(StreamObserver<Wire.Batch> responses) {
    PeerSession session = network.newSession(this);
    session.calledFrom(GrpcFactory.CALLER.get());
    Channel connection = limits.connection(session.caller());
    if (connection != null) {
      network.monitor(session).observe(connection);
    }
    driver.post(now -> opened(session, now));
    session.serve((ServerCallStreamObserver<Wire.Batch>) responses, GrpcFactory.TLS_SESSION.get());
    return session;
  }

  @Override
  public void greeted(PeerSession session, Wire.Hello hello, long nowNanos) {
    if (pending.remove(session) == null) {
      return;
    }
    if (network.validator().isMisdirected(hello)) {
      session.close(Status.NOT_FOUND.withDescription("another receiver is here"));
      return;
    }
    Status refusal = network.validator().refusal(hello, session.tlsSession());
    if (refusal == null) {
      refusal = conflict(HandshakeValidator.peer(hello), hello.getIncarnation(), nowNanos);
    }
    if (refusal == null) {
      refusal = network.admission().admit(hello, nowNanos);
    }
    if (refusal == null) {
      accept(session, hello, nowNanos);
    } else {
      refuse(session, HandshakeValidator.peer(hello), refusal);
    }
  }

  @Override
  public void received(PeerSession from, PeerSession.Inbound batch, long nowNanos) {
    network.received(from, batch, nowNanos);
  }

  @Override
  public void closed(PeerSession session, Status status, long nowNanos) {
    pending.remove(session);
    RemotePeer remote = session.peer() == null ? null : network.remote(session.peer());
    if (remote != null && remote.session() == session) {
      network.disconnected(remote, "disconnected", false, nowNanos);
    }
    session.close(Status.CANCELLED);
  }

  /** Closes the streams whose hello is overdue. */
  void run(long nowNanos) {
    while (!pending.isEmpty()) {
      Map.Entry<PeerSession, Long> oldest = pending.entrySet().iterator().next();
      if (nowNanos - oldest.getValue() < 0) {
        return;
      }
      pending.remove(oldest.getKey());
      oldest
          .getKey()
          .close(Status.DEADLINE_EXCEEDED.withDescription("timed out waiting for the hello"));
    }
  }

  long deadlineNanos() {
    return pending.isEmpty() ? Long.MAX_VALUE : pending.values().iterator().next();
  }

  long refusals() {
    return refusals;
  }

  private void opened(PeerSession session, long nowNanos) {
    if (pending.size() >= MAX_PENDING) {
      PeerSession oldest = pending.keySet().iterator().next();
      pending.remove(oldest);
      oldest.close(Status.RESOURCE_EXHAUSTED.withDescription("too many connections at once"));
    }
    pending.put(session, nowNanos + timeoutNanos);
  }

  private void accept(PeerSession session, Wire.Hello hello, long nowNanos) {
    RemotePeer remote = network.remote(HandshakeValidator.peer(hello));
    reported.remove(remote.peer());
    remote.close(Status.ABORTED.withDescription("replaced by a newer connection"));
    limits.lift(session.caller());
    network.connected(remote, session, hello, nowNanos);
    session.send(network.helloReply(remote.peer()));
  }

  private void refuse(PeerSession session, Peer peer, Status refusal) {
    refusals++;
    String reason = refusal.getDescription();
    boolean tracked = reported.containsKey(peer) || reported.size() < MAX_REPORTED;
    if (tracked && !reason.equals(reported.get(peer))) {
      reported.put(peer, reason);
      LOG.warn(
          "link {} refused a connection from {}: {}; further occurrences are only counted",
          network.identity().link().id(),
          peer,
          reason);
    }
    session.close(refusal);
  }

  /**
   * Returns the status with which to refuse a valid peer that must not connect now, or null to
   * accept it.
   */
  private Status conflict(Peer peer, long incarnation, long nowNanos) {
    int self = network.identity().self().replica();
    if (peer.side() == Side.RECEIVING && peer.replica() < self) {
      return Status.INVALID_ARGUMENT.withDescription(
          peer + " must not dial receiver " + self + ": of two receivers the higher id dials");
    }
    RemotePeer remote = network.remote(peer);
    if (remote.session() == null
        || remote.isIncarnation(incarnation)
        || remote.silentFor(timeoutNanos, nowNanos)) {
      return null;
    }
    remote.challenge(nowNanos);
    return Status.ALREADY_EXISTS.withDescription(
        peer
            + " is connected already; give every link its own picsou.link.id, and every replica of"
            + " a cluster its own picsou.replica.id (if this is that replica after a crash, it is"
            + " let in once the old connection has been silent for "
            + timeoutNanos / 1_000_000
            + " ms)");
  }
}
