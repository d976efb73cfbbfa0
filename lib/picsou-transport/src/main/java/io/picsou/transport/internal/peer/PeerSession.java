package io.picsou.transport.internal.peer;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.Wire;
import io.picsou.transport.internal.codec.BatchCodec;
import io.picsou.transport.internal.grpc.GrpcFactory;
import io.picsou.transport.internal.loop.Driver;
import java.net.SocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * One stream with one peer, dialled or accepted. gRPC's callbacks only decode, verify and post
 * events; all else, writing included, is up to the driver thread.
 */
final class PeerSession implements ClientResponseObserver<Wire.Batch, Wire.Batch> {
  /** Whoever made the session. Called by the driver thread. */
  interface Owner {
    /** The peer's first batch came; its hello is empty if it had none. */
    void greeted(PeerSession session, Wire.Hello hello, long nowNanos);

    /** The peer sent a batch after the first. */
    void received(PeerSession session, Inbound batch, long nowNanos);

    /** The stream is over. Also called after {@link #close}. */
    void closed(PeerSession session, Status status, long nowNanos);
  }

  /**
   * A decoded batch.
   *
   * @param bytes its size on the wire
   * @param readAhead whether the next batch was asked for already
   */
  record Inbound(BatchCodec.Decoded content, boolean ping, int bytes, boolean readAhead) {}

  private final Owner owner;
  private final Driver driver;
  private final InboundBudget budget;
  private final ProofVerifier proofs;
  private CallStreamObserver<Wire.Batch> stream;
  private boolean greeted;
  private SocketAddress caller;

  /** Asked only once the peer has answered. */
  private Supplier<SSLSession> tlsSession = () -> null;

  /** Driver thread only. */
  private Peer peer;

  /** Driver thread only. */
  private boolean closed;

  /**
   * @param proofs refuses entries, or null to take them as they come
   */
  PeerSession(Owner owner, Driver driver, InboundBudget budget, ProofVerifier proofs) {
    this.proofs = proofs;
    this.owner = owner;
    this.driver = driver;
    this.budget = budget;
  }

  /** The dialling end. */
  @Override
  public void beforeStart(ClientCallStreamObserver<Wire.Batch> requests) {
    stream = requests;
    requests.disableAutoRequestWithInitial(1);
    requests.setOnReadyHandler(driver::wake);
  }

  /** The dialling end; before anything is sent. */
  void dialled(ClientCall<?, ?> call) {
    tlsSession = () -> GrpcFactory.tlsSession(call.getAttributes());
  }

  /** The accepting end; before the driver sees the session. */
  void calledFrom(SocketAddress address) {
    caller = address;
  }

  /** The remote address of an accepted connection. */
  SocketAddress caller() {
    return caller;
  }

  /** The accepting end. */
  void serve(ServerCallStreamObserver<Wire.Batch> responses, SSLSession tls) {
    stream = responses;
    tlsSession = () -> tls;
    responses.disableAutoRequest();
    responses.setOnReadyHandler(driver::wake);
    responses.setOnCancelHandler(() -> over(Status.CANCELLED));
    responses.request(1);
  }

  @Override
  public void onNext(Wire.Batch batch) {
    if (!greeted) {
      greeted = true;
      Wire.Hello hello = batch.getHello();
      driver.post(now -> owner.greeted(this, hello, now));
      return;
    }
    int bytes = batch.getSerializedSize();
    BatchCodec.Decoded decoded = BatchCodec.decode(batch);
    BatchCodec.Decoded content = proofs == null ? decoded : decoded.filtered(proofs);
    boolean readAhead = budget.take(bytes);
    Inbound inbound = new Inbound(content, batch.getPing(), bytes, readAhead);
    driver.post(now -> owner.received(this, inbound, now));
    if (readAhead) {
      stream.request(1);
    }
  }

  @Override
  public void onError(Throwable error) {
    over(Status.fromThrowable(error));
  }

  @Override
  public void onCompleted() {
    over(Status.UNAVAILABLE.withDescription("the peer ended the stream"));
  }

  private void over(Status status) {
    driver.post(now -> owner.closed(this, status, now));
  }

  /** Whether more can be written without piling up in gRPC's buffers. */
  boolean ready() {
    return !closed && stream.isReady();
  }

  void send(Wire.Batch batch) {
    if (!closed) {
      stream.onNext(batch);
    }
  }

  /** Says that a batch is handled: the peer may send another. */
  void handled(Inbound batch) {
    budget.giveBack(batch.bytes());
    if (!batch.readAhead() && !closed) {
      stream.request(1);
    }
  }

  /** That of the connection, once the peer has sent its hello; null without TLS. */
  SSLSession tlsSession() {
    return tlsSession.get();
  }

  /** The peer at the other end, or null before its hello was accepted. */
  Peer peer() {
    return peer;
  }

  /** The hello was accepted. Only now are further batches read. */
  void accept(Peer accepted) {
    peer = accepted;
    stream.request(1);
  }

  /** Ends the stream; a peer that dialled is told the status. */
  void close(Status status) {
    if (closed) {
      return;
    }
    closed = true;
    if (stream instanceof ClientCallStreamObserver<Wire.Batch> dialled) {
      dialled.cancel(status.getDescription(), null);
    } else {
      stream.onError(status.asRuntimeException());
    }
  }

  /** Marks that the stream has ended by itself. */
  void ended() {
    closed = true;
  }
}
