package io.picsou.etcd.client.connection;

import com.google.common.util.concurrent.FluentFuture;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.SettableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.picsou.common.Backoff;
import io.picsou.common.BufferPools;
import io.picsou.common.DirectChannel;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.EtcdEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC connection to one etcd member, without load balancing or failover. Each stub gets its
 * deadline when it is created, so use a new stub for each request. Thread-safe.
 */
public final class EtcdMember implements AutoCloseable {
  /** The interval of keepalive pings. etcd rejects pings that come more often than every 5 s. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  /** This is generous, because on a slow link a ping can be queued after a large request. */
  private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(30);

  /** A link with less throughput than this counts as broken. */
  private static final long MIN_BYTES_PER_SECOND = 20_000;

  /** Asks etcd to end a watch when the member loses its leader. */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  /** etcd rejects this read for any user, and the form of the error reveals a proxy. */
  private static final RangeRequest PROXY_PROBE =
      RangeRequest.newBuilder()
          .setKey(FIRST_KEY)
          .setRevision(Long.MAX_VALUE)
          .setSerializable(true)
          .build();

  private static final int LOOP_COUNT = 4;

  /**
   * All etcd connections share these daemon threads. gRPC's own loops and buffers would grow with
   * the number of CPUs.
   */
  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(
          LOOP_COUNT,
          new DefaultThreadFactory("picsou-etcd-network", true),
          NioIoHandler.newFactory());

  private static final ByteBufAllocator POOL = BufferPools.withChunksOf(2 << 20);

  /** What answers at an endpoint. */
  public enum Kind {
    MEMBER,
    /** {@code etcd grpc-proxy}. */
    PROXY,
    /** The endpoint has not answered yet. */
    UNKNOWN
  }

  /** Completes a future when a stream has answered a number of renewals, or at its deadline. */
  private record Renewals(int count, Map<Long, Long> ttls, SettableFuture<Map<Long, Long>> future)
      implements StreamObserver<LeaseKeepAliveResponse> {
    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      ttls.put(response.getID(), response.getTTL());
      if (ttls.size() == count) {
        future.set(ttls);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
        future.set(ttls);
      } else {
        future.setException(failure);
      }
    }

    @Override
    public void onCompleted() {
      future.setException(Status.UNAVAILABLE.withDescription("no answer").asRuntimeException());
    }
  }

  private final EtcdEndpoint endpoint;
  private final boolean requireLeader;
  private final Duration requestTimeout;
  private final ManagedChannel channel;
  private final TokenCredentials credentials;
  private final ProxyInterceptor proxy = new ProxyInterceptor();

  /** Whether the last probe for a proxy was answered, or null before the first one. */
  private ListenableFuture<Boolean> proxyProbe;

  public EtcdMember(EtcdConfig config, String url) {
    this(config, url, false);
  }

  /**
   * Creates a lazy connection.
   *
   * @param requireLeader whether watches fail when the member loses its leader. Use it if the
   *     caller can switch to another member.
   */
  public EtcdMember(EtcdConfig config, String url, boolean requireLeader) {
    this.endpoint = EtcdEndpoint.parse(EtcdConfig.ENDPOINTS, url);
    this.requireLeader = requireLeader;
    this.requestTimeout = config.getDuration(EtcdConfig.REQUEST_TIMEOUT);
    NettyChannelBuilder builder = DirectChannel.builder(endpoint.address());
    this.channel =
        (endpoint.tls()
                ? builder.sslContext(config.sslContext(endpoint.address().host()))
                : builder.usePlaintext())
            .eventLoopGroup(LOOPS)
            .channelType(NioSocketChannel.class)
            .withOption(ChannelOption.ALLOCATOR, POOL)
            .intercept(proxy)
            .maxInboundMessageSize(config.getInt(EtcdConfig.MAX_MESSAGE))
            .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .build();
    this.credentials =
        config.user().isEmpty()
            ? null
            : new TokenCredentials(channel, loginRequest(config), requestTimeout);
  }

  /** Returns a new backoff for the retries of one request or watch. */
  public static Backoff backoff(EtcdConfig config) {
    return new Backoff(
        config.getDuration(EtcdConfig.RETRY_BACKOFF),
        config.getDuration(EtcdConfig.RETRY_BACKOFF_MAX),
        config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT));
  }

  static AuthenticateRequest loginRequest(EtcdConfig config) {
    return AuthenticateRequest.newBuilder()
        .setName(config.user())
        .setPassword(config.password().value())
        .build();
  }

  /** Returns whether etcd checks this login, whatever the result is. */
  ListenableFuture<Boolean> hasAuthentication(AuthenticateRequest login) {
    return FluentFuture.from(
            AuthGrpc.newFutureStub(channel)
                .withDeadlineAfter(requestTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .authenticate(login))
        .transform(response -> true, MoreExecutors.directExecutor())
        .catching(
            StatusRuntimeException.class,
            failure -> {
              if (EtcdErrors.authenticationIsOff(failure.getStatus())) {
                return false;
              }
              if (EtcdErrors.contains(failure.getStatus(), "authentication failed")) {
                return true;
              }
              throw failure;
            },
            MoreExecutors.directExecutor());
  }

  /** Returns whether the member, or a proxy before it, explicitly rejects this connection. */
  ListenableFuture<Boolean> rejectsConnection() {
    return FluentFuture.from(hasAuthentication(AuthenticateRequest.getDefaultInstance()))
        .transform(response -> false, MoreExecutors.directExecutor())
        .catching(
            StatusRuntimeException.class,
            failure -> {
              Status status = failure.getStatus();
              if (EtcdErrors.demandsCertificate(status) || EtcdErrors.isPermanent(status)) {
                return true;
              }
              throw failure;
            },
            MoreExecutors.directExecutor());
  }

  /** Returns a blocking key-value stub with the request timeout. */
  public KVGrpc.KVBlockingStub kv() {
    return withDeadline(requestTimeout, KVGrpc.newBlockingStub(channel));
  }

  /** Returns an asynchronous key-value stub with the request timeout. */
  public KVGrpc.KVFutureStub kvAsync() {
    return kvAsync(0);
  }

  /** Like {@link #kvAsync()}, with extra time to transfer this many bytes. */
  public KVGrpc.KVFutureStub kvAsync(long bytes) {
    Duration timeout = requestTimeout.plusMillis(1_000 * bytes / MIN_BYTES_PER_SECOND);
    // A response only completes a future, which is not worth a switch to another thread.
    return withDeadline(timeout, KVGrpc.newFutureStub(channel))
        .withExecutor(MoreExecutors.directExecutor());
  }

  /** Returns an asynchronous lease stub with the request timeout. */
  public LeaseGrpc.LeaseFutureStub leaseAsync() {
    // gRPC's own executor would start a thread for each of many concurrent responses.
    return withDeadline(requestTimeout, LeaseGrpc.newFutureStub(channel))
        .withExecutor(MoreExecutors.directExecutor());
  }

  /** Returns an asynchronous maintenance stub with the request timeout. */
  public MaintenanceGrpc.MaintenanceFutureStub maintenanceAsync() {
    return withDeadline(requestTimeout, MaintenanceGrpc.newFutureStub(channel));
  }

  /** Returns an asynchronous cluster stub with the request timeout. */
  public ClusterGrpc.ClusterFutureStub clusterAsync() {
    return withDeadline(requestTimeout, ClusterGrpc.newFutureStub(channel));
  }

  /** Renews a lease. The result is false if it does not exist. */
  public ListenableFuture<Boolean> keepAlive(long lease) {
    return Futures.transformAsync(
        keepAlive(List.of(lease), requestTimeout),
        ttls ->
            ttls.isEmpty()
                ? Futures.immediateFailedFuture(Status.DEADLINE_EXCEEDED.asRuntimeException())
                : Futures.immediateFuture(ttls.get(lease) > 0),
        MoreExecutors.directExecutor());
  }

  /**
   * Renews distinct leases on one stream, which etcd serves in order. The result has the TTLs of
   * those that were answered in time, with 0 for a lease that does not exist.
   */
  ListenableFuture<Map<Long, Long>> keepAlive(List<Long> leases, Duration timeout) {
    SettableFuture<Map<Long, Long>> result = SettableFuture.create();
    StreamObserver<LeaseKeepAliveRequest> call =
        withDeadline(timeout, LeaseGrpc.newStub(channel))
            .withExecutor(MoreExecutors.directExecutor())
            .leaseKeepAlive(new Renewals(leases.size(), new ConcurrentHashMap<>(), result));
    leases.forEach(id -> call.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
    // Close the call only after the responses, because etcd's gRPC proxy drops the requests of a
    // closed call.
    result.addListener(call::onCompleted, MoreExecutors.directExecutor());
    return result;
  }

  /** Returns a watch stub. It has no deadline, so the caller must detect stalls. */
  public WatchGrpc.WatchStub watch() {
    WatchGrpc.WatchStub stub = withLogin(WatchGrpc.newStub(channel));
    if (!requireLeader) {
      return stub;
    }
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /**
   * Sends a linearizable read of a key, and returns whether the member serves it, which only a
   * member that keeps up with a quorum can do. A refusal counts too, because etcd checks the user
   * only after it has waited for the quorum.
   */
  public ListenableFuture<Boolean> probeQuorum(ByteString key) {
    return isServed(kvAsync(), key);
  }

  /**
   * Like {@link #probeQuorum}, without the password hash and the commit that a login costs etcd.
   */
  ListenableFuture<Boolean> probeQuorumAnonymously(Duration timeout) {
    return isServed(
        KVGrpc.newFutureStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
        FIRST_KEY);
  }

  private static ListenableFuture<Boolean> isServed(KVGrpc.KVFutureStub stub, ByteString key) {
    return FluentFuture.from(
            stub.range(RangeRequest.newBuilder().setKey(key).setCountOnly(true).build()))
        .transform(response -> true, MoreExecutors.directExecutor())
        .catching(
            RuntimeException.class,
            failure -> EtcdErrors.mayNeedLogin(Status.fromThrowable(failure)),
            MoreExecutors.directExecutor());
  }

  /** Returns what answers at the endpoint. If that is unknown, it asks without waiting. */
  public synchronized Kind kind() {
    boolean finished = proxyProbe != null && proxyProbe.isDone();
    if (proxy.sawProxy()) {
      return Kind.PROXY;
    }
    if (finished && Futures.getUnchecked(proxyProbe)) {
      return Kind.MEMBER;
    }
    if (finished || proxyProbe == null) {
      proxyProbe =
          FluentFuture.from(kvAsync().range(PROXY_PROBE))
              .transform(response -> true, MoreExecutors.directExecutor())
              .catching(
                  RuntimeException.class,
                  failure -> EtcdErrors.isFromEtcd(Status.fromThrowable(failure)),
                  MoreExecutors.directExecutor());
    }
    return Kind.UNKNOWN;
  }

  private <S extends AbstractStub<S>> S withDeadline(Duration timeout, S stub) {
    return withLogin(stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
  }

  private <S extends AbstractStub<S>> S withLogin(S stub) {
    return credentials == null ? stub : stub.withInterceptors(credentials);
  }

  /**
   * Makes the next request use a new connection. It authenticates again only if that may fix the
   * failure, because each authentication costs etcd a lot of CPU time.
   */
  public void reconnect(Status failure) {
    // resetConnectBackoff is not enough, because a dead connection can still appear to be ready.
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
