package io.picsou.transport.peer;

import io.grpc.stub.ServerCallStreamObserver;
import io.picsou.transport.Wire;
import io.picsou.transport.loop.Driver;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream without a network. It records the batches that are written, and counts the batches that
 * are requested.
 */
final class FakeStream extends ServerCallStreamObserver<Wire.Batch> {
  final List<Wire.Batch> written = new ArrayList<>();

  /** How many more batches it accepts before it is not ready. */
  int room;

  int requested;
  private boolean closed;

  /** A session over this stream, as if a peer had dialled. */
  PeerSession session(Driver driver) {
    PeerSession session = new PeerSession(null, driver, new InboundBudget(1), null);
    session.serve(this, null);
    requested = 0;
    return session;
  }

  @Override
  public boolean isReady() {
    return room > 0;
  }

  @Override
  public void onNext(Wire.Batch batch) {
    room--;
    written.add(batch);
  }

  @Override
  public void request(int count) {
    requested += count;
  }

  @Override
  public void onError(Throwable error) {
    closed = true;
  }

  @Override
  public void onCompleted() {
    closed = true;
  }

  @Override
  public boolean isCancelled() {
    return closed;
  }

  @Override
  public void setOnCancelHandler(Runnable handler) {
    // The stream is never cancelled.
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {
    // Tests control readiness directly.
  }

  @Override
  public void disableAutoRequest() {
    // The stream never requests batches automatically.
  }

  @Override
  public void disableAutoInboundFlowControl() {
    // This is the older name of disableAutoRequest.
  }

  @Override
  public void setCompression(String compression) {
    // Nothing is compressed.
  }

  @Override
  public void setMessageCompression(boolean enable) {
    // Nothing is compressed.
  }
}
