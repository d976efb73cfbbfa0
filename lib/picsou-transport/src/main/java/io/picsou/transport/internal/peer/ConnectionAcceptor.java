package io.picsou.transport.internal.peer;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.transport.PicsouLinkGrpc;
import io.picsou.transport.Wire;
import io.picsou.transport.internal.codec.BatchMarshaller;
import io.picsou.transport.internal.grpc.GrpcFactory;
import io.picsou.transport.internal.grpc.HandshakeLimits;
import io.picsou.transport.internal.handshake.HandshakeValidator;
import io.picsou.transport.internal.loop.Driver;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits those who dial a receiver, after checking their hello. {@link #exchange} is called by
 * gRPC's threads, everything else by the driver.
 *
 * <p>Of two callers with the same replica id at most one is a correct replica, so the second is
 * told ALREADY_EXISTS. But the first may be the ghost of a process that was killed and is back. If
 * it reconnects with the same incarnation it replaces itself at once. Otherwise the first is
 * pinged: if it stays silent for the connect timeout, the next attempt of the second is let in;
 * gRPC's keep-alive notices the same, later.
 */
public final class ConnectionAcceptor implements BindableService, PeerSession.Owner {
  /** The most streams that have not introduced themselves yet. */
  static final int MAX_PENDING = HandshakeLimits.MAX_CONNECTIONS;

  private static final int MAX_REPORTED = 64;

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);

  private final PeerNetwork network;
  private final Driver driver;
  private final long timeoutNanos;
  private final HandshakeLimits limits;

  /** Streams without a hello, oldest first, with their deadlines. */
  private final Map<PeerSession, Long> pending = new LinkedHashMap<>();

  /** For what reason callers were refused last; only so many have their reason in the log. */
  private final Map<Peer, String> reported = new HashMap<>();

  private long refusals;

  ConnectionAcceptor(PeerNetwork network, Driver driver) {
    this.network = network;
    this.driver = driver;
    this.timeoutNanos = network.identity().options().connection().connectTimeout().toNanos();
    // Twice the timeout, so that a caller whose call has no hello gets a status first.
    this.limits =
        new HandshakeLimits(
            network.identity().self() + " of link " + network.identity().link().id(),
            Duration.ofNanos(2 * timeoutNanos),
            network.identity().options().tls() != null);
  }

  /** What a connection may do until its caller is admitted. */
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
    driver.post(now -> opened(session, now));
    session.serve((ServerCallStreamObserver<Wire.Batch>) responses, GrpcFactory.TLS_SESSION.get());
    return session;
  }

  @Override
  public void greeted(PeerSession session, Wire.Hello hello, long nowNanos) {
    if (pending.remove(session) == null) {
      return;
    }
    if (network.greeting().isMisdirected(hello)) {
      String here =
          network.identity().self() + " of link " + network.identity().link().id() + " is here";
      session.close(Status.NOT_FOUND.withDescription(here));
      return;
    }
    Status refusal = network.greeting().refusal(hello, session.tlsSession());
    if (refusal == null) {
      refusal = conflict(HandshakeValidator.peer(hello), hello.getIncarnation(), nowNanos);
    }
    if (refusal == null) {
      admit(session, hello);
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
      remote.disconnected("disconnected", false, nowNanos);
    }
    session.close(Status.CANCELLED);
  }

  /** Sends those away who do not introduce themselves. */
  void run(long nowNanos) {
    while (!pending.isEmpty()) {
      Map.Entry<PeerSession, Long> oldest = pending.entrySet().iterator().next();
      if (nowNanos - oldest.getValue() < 0) {
        return;
      }
      pending.remove(oldest.getKey());
      oldest.getKey().close(Status.DEADLINE_EXCEEDED.withDescription("no hello came"));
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

  private void admit(PeerSession session, Wire.Hello hello) {
    RemotePeer remote = network.remote(HandshakeValidator.peer(hello));
    reported.remove(remote.peer());
    remote.close(Status.ABORTED.withDescription("replaced by a newer connection"));
    limits.lift(session.caller());
    session.send(network.identity().greeting());
    remote.connected(session, hello);
    network.connected(hello);
  }

  private void refuse(PeerSession session, Peer peer, Status refusal) {
    refusals++;
    String reason = refusal.getDescription();
    if ((reported.containsKey(peer) || reported.size() < MAX_REPORTED)
        && !reason.equals(reported.put(peer, reason))) {
      LOG.warn("refused a connection from {}: {}; more of the same is only counted", peer, reason);
    }
    session.close(refusal);
  }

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
