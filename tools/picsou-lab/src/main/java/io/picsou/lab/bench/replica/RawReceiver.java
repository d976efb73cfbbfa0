package io.picsou.lab.bench.replica;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.grpc.GrpcFactory;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Discards the raw stream, and counts how many entries its bytes could have carried. */
final class RawReceiver implements BenchReplica {
  /** The number of messages that may be in flight. */
  private static final int WINDOW_MESSAGES = 32;

  private final AtomicLong bytes = new AtomicLong();
  private final int entryBytes;
  private final Server server;

  private RawReceiver(String address, int entryBytes) {
    this.entryBytes = entryBytes;
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(RawStream.SERVICE)
            .addMethod(RawStream.WRITE, this::accept)
            .build();
    server =
        GrpcFactory.serve(
            () -> service, address, "the raw stream", ConnectionOptions.defaults(), null, null);
  }

  static BenchReplica open(RolePlan plan) {
    return new RawReceiver(
        plan.settings().get(RawStream.ADDRESS),
        Integer.parseInt(plan.settings().get(RawStream.ENTRY_BYTES)));
  }

  private ServerCall.Listener<byte[]> accept(ServerCall<byte[], byte[]> call, Metadata headers) {
    call.request(WINDOW_MESSAGES);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] message) {
        bytes.addAndGet(message.length);
        call.request(1);
      }
    };
  }

  @Override
  public void start(long originNanos) {}

  @Override
  public ReplicaSample sample() {
    long received = bytes.get();
    long entries = received / entryBytes;
    return new ReplicaSample(entries, entries, 0, new Traffic(received, 0, 0, Map.of(), 0, 0));
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
