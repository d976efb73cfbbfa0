package io.picsou.lab.bench.workload;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A client of one etcd member, for the benchmark's own reads and writes. Thread-safe. */
public final class EtcdClient implements AutoCloseable {
  /** The deadline is long because ten members may share two CPUs. */
  private static final long DEADLINE_SECONDS = 60;

  private static final int MAX_MESSAGE_BYTES = 64 << 20;
  private static final ByteString ANY_KEY = ByteString.copyFromUtf8("?");

  private final ManagedChannel channel;

  /** Creates a client for a member's client URL, which has the form http://host:port. */
  public EtcdClient(String endpoint, ClientInterceptor... interceptors) {
    channel =
        Grpc.newChannelBuilder(
                endpoint.substring(endpoint.indexOf("://") + 3),
                InsecureChannelCredentials.create())
            .intercept(interceptors)
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .build();
  }

  /**
   * Reads keys from this member alone, which may lag behind its cluster. Missing keys are left out.
   */
  public Map<ByteString, KeyValue> getLocal(Collection<ByteString> keys) {
    KVGrpc.KVFutureStub stub =
        KVGrpc.newFutureStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    List<ListenableFuture<RangeResponse>> responses =
        keys.stream()
            .map(key -> RangeRequest.newBuilder().setKey(key).setSerializable(true).build())
            .map(stub::range)
            .toList();
    Map<ByteString, KeyValue> found = new HashMap<>();
    for (ListenableFuture<RangeResponse> response : responses) {
      Futures.getUnchecked(response).getKvsList().forEach(kv -> found.put(kv.getKey(), kv));
    }
    return found;
  }

  /** Reads a key with a linearizable read. */
  public Optional<KeyValue> get(ByteString key) {
    RangeResponse response = range(RangeRequest.newBuilder().setKey(key).build());
    return response.getKvsList().stream().findFirst();
  }

  RangeResponse range(RangeRequest request) {
    return blocking().range(request);
  }

  /** Runs a transaction and waits for it. */
  public TxnResponse txn(TxnRequest request) {
    return blocking().txn(request);
  }

  /** Runs a transaction asynchronously. */
  void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
    KVGrpc.newStub(channel)
        .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
        .txn(request, response);
  }

  /** Returns the current revision of the cluster. */
  public long revision() {
    return range(RangeRequest.newBuilder().setKey(ANY_KEY).build()).getHeader().getRevision();
  }

  private KVGrpc.KVBlockingStub blocking() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns a put operation for a transaction. */
  public static RequestOp put(ByteString key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))
        .build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
