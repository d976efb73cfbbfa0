package io.picsou.etcd.client.connection;

import io.etcd.jetcd.api.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Makes {@code etcd grpc-proxy} answer the calls of one channel as a member would. The proxy
 * reports etcd's errors with the status UNKNOWN, and serves serializable reads from a cache that
 * misses the writes of other clients. It also translates the responses of HTTP proxies.
 * Thread-safe.
 */
final class ProxyInterceptor implements ClientInterceptor {
  private volatile boolean sawProxy;

  /** Returns whether an error has shown that the channel leads to a proxy. */
  boolean sawProxy() {
    return sawProxy;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(withRestoredCodes(listener), headers);
      }

      @Override
      @SuppressWarnings("unchecked") // A range request is replaced by a range request.
      public void sendMessage(Q message) {
        super.sendMessage(message instanceof RangeRequest range ? (Q) uncached(range) : message);
      }
    };
  }

  private <A> ClientCall.Listener<A> withRestoredCodes(ClientCall.Listener<A> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        Status restored = EtcdErrors.restoreCode(status);
        if (restored.getCode() != status.getCode()) {
          sawProxy = true;
        }
        super.onClose(EtcdErrors.translateHttp(restored), trailers);
      }
    };
  }

  /**
   * The cache is keyed by the whole request, so a random limit bypasses it. A limit has no effect
   * on the read of a single key.
   */
  private static RangeRequest uncached(RangeRequest request) {
    if (!request.getSerializable() || !request.getRangeEnd().isEmpty()) {
      return request;
    }
    return request.toBuilder()
        .setLimit(ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE))
        .build();
  }
}
