package io.picsou.rsm.etcd.internal.client;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.SettableFuture;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.config.EtcdEndpoint;
import io.picsou.transport.DirectChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The connection to one etcd member. It speaks to this member only: no balancing, no failover.
 * Thread-safe.
 */
public final class EtcdMember implements AutoCloseable {
  /** How soon a dead connection is noticed. etcd refuses pings more often than every 5 s. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  /** The answer to a ping waits behind a large request that is on its way over a slow line. */
  private static final Duration KEEP_ALIVE_PATIENCE = Duration.ofSeconds(30);

  /** A line that carries fewer bytes in a second counts as broken. */
  private static final long SLOWEST_LINE = 20_000;

  /** Asks etcd to end a watch when the member loses its leader. */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Turns a stream of answers into the first one. */
  private record FirstAnswer<T>(SettableFuture<T> future) implements StreamObserver<T> {
    @Override
    public void onNext(T answer) {
      future.set(answer);
    }

    @Override
    public void onError(Throwable failure) {
      future.setException(failure);
    }

    @Override
    public void onCompleted() {
      future.setException(Status.UNAVAILABLE.withDescription("no answer").asRuntimeException());
    }
  }

  private final EtcdEndpoint endpoint;
  private final boolean withLeader;
  private final Duration requestTimeout;
  private final ManagedChannel channel;
  private final TokenCredentials credentials;

  public EtcdMember(EtcdConfig config, String url) {
    this(config, url, false);
  }

  /** With a leader, watches end when the member is cut off, for there are others to ask. */
  public EtcdMember(EtcdConfig config, String url, boolean withLeader) {
    this.endpoint = EtcdEndpoint.parse(EtcdConfig.ENDPOINTS, url);
    this.withLeader = withLeader;
    this.requestTimeout = config.duration(EtcdConfig.REQUEST_TIMEOUT);
    NettyChannelBuilder builder = DirectChannel.builder(endpoint.address());
    this.channel =
        (endpoint.tls()
                ? builder.sslContext(config.sslContext(endpoint.address().host()))
                : builder.usePlaintext())
            .maxInboundMessageSize(config.number(EtcdConfig.MAX_MESSAGE))
            .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEP_ALIVE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
            .build();
    this.credentials = config.user().isEmpty() ? null : login(config);
  }

  private TokenCredentials login(EtcdConfig config) {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder()
            .setName(config.user())
            .setPassword(config.password().value())
            .build();
    return new TokenCredentials(channel, login, requestTimeout);
  }

  /** Key-value requests that wait for the answer, under the request deadline. */
  public KVGrpc.KVBlockingStub kv() {
    return within(requestTimeout, KVGrpc.newBlockingStub(channel));
  }

  /** Key-value requests answered later, under the request deadline. */
  public KVGrpc.KVFutureStub kvLater() {
    return kvLater(0);
  }

  /** As the other one, with more time for a request or an answer of so many bytes. */
  public KVGrpc.KVFutureStub kvLater(long bytes) {
    Duration time = requestTimeout.plusMillis(1_000 * bytes / SLOWEST_LINE);
    return within(time, KVGrpc.newFutureStub(channel));
  }

  /** Leases, under the request deadline. */
  public LeaseGrpc.LeaseFutureStub leaseLater() {
    return within(requestTimeout, LeaseGrpc.newFutureStub(channel));
  }

  /** Maintenance requests, under the request deadline. */
  public MaintenanceGrpc.MaintenanceFutureStub maintenanceLater() {
    return within(requestTimeout, MaintenanceGrpc.newFutureStub(channel));
  }

  /** Renews a lease. etcd answers with a time to live of 0 if it has ended. */
  public ListenableFuture<LeaseKeepAliveResponse> keepAlive(long lease) {
    SettableFuture<LeaseKeepAliveResponse> answer = SettableFuture.create();
    StreamObserver<LeaseKeepAliveRequest> call =
        within(requestTimeout, LeaseGrpc.newStub(channel))
            .leaseKeepAlive(new FirstAnswer<>(answer));
    call.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    // etcd's proxy forgets the question as soon as the call is closed.
    answer.addListener(call::onCompleted, MoreExecutors.directExecutor());
    return answer;
  }

  /** Watches: they have no deadline, their user watches over them. */
  public WatchGrpc.WatchStub watch() {
    WatchGrpc.WatchStub stub = WatchGrpc.newStub(channel).withCallCredentials(credentials);
    if (!withLeader) {
      return stub;
    }
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private <S extends AbstractStub<S>> S within(Duration time, S stub) {
    return stub.withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS)
        .withCallCredentials(credentials);
  }

  /**
   * Prepares for another attempt after a failure, by a new connection. It logs in anew only if that
   * may help, because etcd makes each login cost much processor time.
   */
  public void refresh(Status failure) {
    // Not just resetConnectBackoff: a connection may look well and be dead.
    channel.enterIdle();
    if (credentials != null && EtcdErrors.mayNeedLogin(failure)) {
      credentials.forget();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  @Override
  public String toString() {
    return endpoint.toString();
  }
}
