package io.picsou.transport.peer;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.picsou.core.proof.ProofVerifier;
import io.picsou.core.protocol.Messages;
import io.picsou.core.protocol.Peer;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.BatchCodec;
import io.picsou.transport.codec.BatchCompressor;
import io.picsou.transport.codec.BatchDecompressor;
import io.picsou.transport.grpc.ArrivalMonitor;
import io.picsou.transport.grpc.GrpcFactory;
import io.picsou.transport.loop.Driver;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * One bidirectional gRPC stream with a peer, either dialed or accepted. gRPC's callbacks only
 * decode and verify batches, and post them as events. The driver thread does everything else,
 * including all writes.
 */
final class PeerSession implements ClientResponseObserver<Wire.Batch, Wire.Batch> {
  /** The dialer or acceptor that created the session. Only the driver thread calls it. */
  interface Owner {
    /**
     * Called for the peer's first batch. If the batch has no hello, the argument is an empty one.
     */
    void greeted(PeerSession session, Wire.Hello hello, long nowNanos);

    /** Called for every batch after the first. */
    void received(PeerSession session, Inbound batch, long nowNanos);

    /** Called when the stream has ended, even if {@link PeerSession#close} ended it. */
    void closed(PeerSession session, Status status, long nowNanos);
  }

  /**
   * A decoded batch.
   *
   * @param fingerprint the fingerprint that it announces
   * @param logEnd the end of a log that it declares or answers, or null
   * @param verdict the sender's verdict on the receiver's copy, or null
   * @param bytes its size after decompression, which counts against the inbound budget
   * @param wireBytes its size on the wire
   * @param readAhead whether the next batch has already been requested
   */
  record Inbound(
      BatchCodec.Decoded content,
      boolean ping,
      LogFingerprint fingerprint,
      Wire.LogEnd logEnd,
      CopyVerdict verdict,
      int bytes,
      int wireBytes,
      boolean readAhead) {
    boolean hasEntries() {
      return content.messages().stream().anyMatch(Messages::hasEntries);
    }
  }

  private final Owner owner;
  private final Driver driver;
  private final InboundBudget budget;
  private final ProofVerifier proofs;
  private CallStreamObserver<Wire.Batch> stream;
  private boolean greeted;
  private SocketAddress caller;

  /** Null at a sender, which receives no entries. */
  private ArrivalMonitor arrivals;

  /** Valid only after the peer has responded. */
  private Supplier<SSLSession> tlsSession = () -> null;

  /** Null unless this end compresses. Driver thread only. */
  private BatchCompressor compressor;

  /** Null unless the peer may compress. */
  private volatile BatchDecompressor decompressor;

  /** Driver thread only. */
  private Peer peer;

  /** Driver thread only. */
  private boolean closed;

  /**
   * @param proofs verifies commit proofs, or null to accept entries without them
   */
  PeerSession(Owner owner, Driver driver, InboundBudget budget, ProofVerifier proofs) {
    this.proofs = proofs;
    this.owner = owner;
    this.driver = driver;
    this.budget = budget;
  }

  /** Sets up the stream of a dialed session. */
  @Override
  public void beforeStart(ClientCallStreamObserver<Wire.Batch> requests) {
    stream = requests;
    requests.disableAutoRequestWithInitial(1);
    requests.setOnReadyHandler(driver::wake);
  }

  /** Attaches the call of a dialed session. Call this before anything is sent. */
  void dialled(ClientCall<?, ?> call) {
    tlsSession = () -> GrpcFactory.tlsSession(call.getAttributes());
  }

  /**
   * Records the remote address of an accepted session. Call this before the driver sees the
   * session.
   */
  void calledFrom(SocketAddress address) {
    caller = address;
  }

  /**
   * Creates the monitor that reports to a listener while a batch is arriving. Call this before the
   * session is shared between threads.
   */
  ArrivalMonitor monitor(Runnable arriving) {
    arrivals = new ArrivalMonitor(arriving);
    return arrivals;
  }

  /** Returns whether a large batch, or a part of one, has arrived but has not been read yet. */
  boolean hasUnreadBatch() {
    return arrivals != null && arrivals.isPending();
  }

  /** The remote address of an accepted connection. */
  SocketAddress caller() {
    return caller;
  }

  /** Sets up the stream of an accepted session. */
  void serve(ServerCallStreamObserver<Wire.Batch> responses, SSLSession tls) {
    stream = responses;
    tlsSession = () -> tls;
    responses.disableAutoRequest();
    responses.setOnReadyHandler(driver::wake);
    responses.setOnCancelHandler(() -> postClosed(Status.CANCELLED));
    responses.request(1);
  }

  @Override
  public void onNext(Wire.Batch batch) {
    if (arrivals != null) {
      arrivals.completed();
    }
    if (!greeted) {
      greeted = true;
      Wire.Hello hello = batch.getHello();
      driver.post(now -> owner.greeted(this, hello, now));
      return;
    }
    try {
      receive(expand(batch), batch.getSerializedSize());
    } catch (IOException e) {
      // No further batch is requested, because the rest of the stream depends on this one.
      String problem = "a compressed batch is invalid: " + e.getMessage();
      driver.post(now -> reject(problem, now));
    }
  }

  private Wire.Batch expand(Wire.Batch batch) throws IOException {
    if (!BatchDecompressor.isCompressed(batch)) {
      return batch;
    }
    if (decompressor == null) {
      throw new IOException("compression was not negotiated");
    }
    return decompressor.expand(batch);
  }

  /** Reports a corrupt batch to the owner, and ends the stream. */
  private void reject(String problem, long nowNanos) {
    if (!closed) {
      BatchCodec.Decoded corrupt = BatchCodec.Decoded.corrupt(problem);
      owner.received(
          this,
          new Inbound(corrupt, false, LogFingerprint.UNKNOWN, null, null, 0, 0, true),
          nowNanos);
      abort(Status.DATA_LOSS.withDescription(problem), nowNanos);
    }
  }

  /** Ends the stream, and reports that to the owner before any further batch. */
  void abort(Status status, long nowNanos) {
    close(status);
    owner.closed(this, status, nowNanos);
  }

  private void receive(Wire.Batch batch, int wireBytes) {
    int bytes = batch.getSerializedSize();
    BatchCodec.Decoded decoded = BatchCodec.decode(batch);
    BatchCodec.Decoded content = proofs == null ? decoded : decoded.filtered(proofs);
    boolean readAhead = budget.charge(bytes);
    Inbound inbound =
        new Inbound(
            content,
            batch.getPing(),
            LogFingerprint.fromBytes(batch.getFingerprint().asReadOnlyByteBuffer()),
            batch.hasLogEnd() ? batch.getLogEnd() : null,
            batch.hasVerdict() ? CopyVerdict.of(batch.getVerdict()) : null,
            bytes,
            wireBytes,
            readAhead);
    driver.post(now -> owner.received(this, inbound, now));
    if (readAhead) {
      stream.request(1);
    }
  }

  @Override
  public void onError(Throwable error) {
    postClosed(Status.fromThrowable(error));
  }

  @Override
  public void onCompleted() {
    postClosed(Status.UNAVAILABLE.withDescription("the peer ended the stream"));
  }

  private void postClosed(Status status) {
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

  /** Sends a batch, compressed if that is possible and worthwhile. Returns its size on the wire. */
  int sendCompressed(Wire.Batch batch, long nowNanos) {
    Wire.Batch wire = compressor == null ? batch : compressor.compress(batch, nowNanos);
    send(wire);
    return wire.getSerializedSize();
  }

  /** Takes over a compressor, and closes it when the session ends. */
  void compressWith(BatchCompressor own) {
    compressor = own;
  }

  /** Takes over a decompressor, and closes it when the session ends. */
  void expandWith(BatchDecompressor own) {
    decompressor = own;
  }

  /**
   * Releases a handled batch from the inbound budget, and requests the next one unless that was
   * already done.
   */
  void handled(Inbound batch) {
    budget.release(batch.bytes());
    if (!batch.readAhead() && !closed) {
      stream.request(1);
    }
  }

  /**
   * Returns the TLS session, or null for plaintext. Call this only after the peer has sent its
   * hello.
   */
  SSLSession tlsSession() {
    return tlsSession.get();
  }

  /** The peer at the other end, or null before its hello was accepted. */
  Peer peer() {
    return peer;
  }

  /** Marks the hello as accepted. No further batch is read before this call. */
  void accept(Peer accepted) {
    peer = accepted;
    stream.request(1);
  }

  /** Ends the stream. If the peer dialed, it receives the status. */
  void close(Status status) {
    if (closed) {
      return;
    }
    ended();
    if (stream instanceof ClientCallStreamObserver<Wire.Batch> dialled) {
      dialled.cancel(status.getDescription(), null);
    } else {
      stream.onError(status.asRuntimeException());
    }
  }

  /** Records that gRPC has already ended the stream, and frees the session's native memory. */
  void ended() {
    closed = true;
    if (compressor != null) {
      compressor.close();
      compressor = null;
    }
    if (decompressor != null) {
      decompressor.close();
    }
  }
}
