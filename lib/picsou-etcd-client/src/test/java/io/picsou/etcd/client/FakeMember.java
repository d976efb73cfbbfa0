package io.picsou.etcd.client;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A fake etcd member on its own port, which responds to transactions and reads as the test defines.
 */
public final class FakeMember extends KVGrpc.KVImplBase implements AutoCloseable {
  public final AtomicInteger asked = new AtomicInteger();
  public final AtomicInteger logins = new AtomicInteger();
  private final Consumer<StreamObserver<TxnResponse>> answer;
  private final BiConsumer<RangeRequest, StreamObserver<RangeResponse>> reads;
  private final Server server;

  /** Creates a member that serves only reads. */
  public FakeMember(Consumer<StreamObserver<RangeResponse>> reads) throws IOException {
    this(observer -> {}, (request, observer) -> reads.accept(observer));
  }

  public FakeMember(
      Consumer<StreamObserver<TxnResponse>> answer,
      BiConsumer<RangeRequest, StreamObserver<RangeResponse>> reads)
      throws IOException {
    this.answer = answer;
    this.reads = reads;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .addService(new Logins())
            .build()
            .start();
  }

  public String endpoint() {
    return "http://127.0.0.1:" + server.getPort();
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    asked.incrementAndGet();
    answer.accept(observer);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    asked.incrementAndGet();
    reads.accept(request, observer);
  }

  private final class Logins extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
      String token = "token " + logins.incrementAndGet();
      observer.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
      observer.onCompleted();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
