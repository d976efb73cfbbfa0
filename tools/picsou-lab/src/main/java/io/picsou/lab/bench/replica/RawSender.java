package io.picsou.lab.bench.replica;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.grpc.GrpcFactory;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Writes to the raw stream as fast as flow control allows. */
final class RawSender implements BenchReplica {
  private static final long STEP_MILLIS = 50;

  private final ManagedChannel channel;
  private final Semaphore ready = new Semaphore(0);
  private final byte[] message = new byte[RawStream.MESSAGE_BYTES];
  private final StepThread worker = new StepThread("raw sender", this::write);
  private ClientCall<byte[], byte[]> call;
  private volatile boolean paused;
  private volatile Status ended;

  private RawSender(String address) {
    channel = GrpcFactory.channel(address, ConnectionOptions.defaults(), null);
  }

  static BenchReplica open(RolePlan plan) {
    return new RawSender(plan.settings().get(RawStream.ADDRESS));
  }

  @Override
  public void start(long originNanos) {
    CallOptions options = CallOptions.DEFAULT.withOnReadyThreshold(GrpcFactory.READY_BYTES);
    call = channel.newCall(RawStream.WRITE, options.withWaitForReady());
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onReady() {
            ready.release();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended = status;
          }
        },
        new Metadata());
    worker.start();
  }

  private void write() throws InterruptedException {
    while (!paused && call.isReady()) {
      call.sendMessage(message);
    }
    if (ready.tryAcquire(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
      ready.drainPermits();
    }
  }

  @Override
  public void pause() {
    paused = true;
  }

  @Override
  public ReplicaSample sample() {
    worker.check();
    if (ended != null) {
      throw new IllegalStateException("the raw stream ended: " + ended);
    }
    return new ReplicaSample(0, 0, 0, Traffic.NONE);
  }

  @Override
  public void close() {
    worker.close();
    channel.shutdownNow();
  }
}
