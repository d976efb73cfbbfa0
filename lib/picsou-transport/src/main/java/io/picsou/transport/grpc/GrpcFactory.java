package io.picsou.transport.grpc;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.picsou.common.BufferPools;
import io.picsou.common.DirectChannel;
import io.picsou.common.HostPort;
import io.picsou.transport.ConnectionOptions;
import io.picsou.transport.address.DialTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * Creates the gRPC channels and servers of links. Their callbacks run directly on event loops that
 * all endpoints in the process share, so callbacks must never block. Thread-safe.
 */
public final class GrpcFactory {
  /**
   * The minimum interval between a client's pings. A server disconnects a client that pings more.
   */
  private static final long PERMIT_KEEP_ALIVE_SECONDS = 5;

  /** A client's shortest keepalive time, which leaves a margin to the permitted interval. */
  private static final Duration MIN_CLIENT_KEEP_ALIVE =
      Duration.ofSeconds(2 * PERMIT_KEEP_ALIVE_SECONDS);

  /**
   * How many bytes a stream may buffer before it is not ready for more. The driver sleeps between
   * cycles, so this limits what a connection can carry per cycle.
   */
  public static final int READY_BYTES = 1 << 20;

  /**
   * How long a connection may stay open without a call. A peer opens a new connection for each
   * call.
   */
  private static final int IDLE_SECONDS = 30;

  /** How many calls a connection may cancel within {@link #IDLE_SECONDS}. */
  private static final int MAX_RESETS = 20;

  /** The remote address of the current call. */
  public static final Context.Key<SocketAddress> CALLER = Context.key("caller");

  /** The TLS session of the current call, or null for plaintext. */
  public static final Context.Key<SSLSession> TLS_SESSION = Context.key("tls-session");

  /**
   * The allocator of network buffers. gRPC's own pool has chunks of 2 MB. A batch above 1 MB fills
   * such a chunk, so chunks would be allocated and freed with every batch.
   */
  private static final ByteBufAllocator POOL = BufferPools.withChunksOf(16 << 20);

  private static final boolean EPOLL = Epoll.isAvailable();

  /**
   * A connection stays on the event loop to which it was assigned. With fewer loops, some get more
   * of the busy connections than others, and CPUs sit idle. A large host needs no more of them,
   * because each endpoint has only one driver thread to feed its connections.
   */
  private static final int LOOP_COUNT = 8;

  /** The shared event loops. Their daemon threads start on first use. */
  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(
          LOOP_COUNT,
          new DefaultThreadFactory("picsou-network", true),
          EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

  private GrpcFactory() {}

  private static <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    call.setOnReadyThreshold(READY_BYTES);
    Context context =
        Context.current()
            .withValue(TLS_SESSION, tlsSession(call.getAttributes()))
            .withValue(CALLER, call.getAttributes().get(io.grpc.Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    return Contexts.interceptCall(context, call, headers, next);
  }

  /** Returns the TLS session from the attributes of a call, or null for plaintext. */
  public static SSLSession tlsSession(Attributes attributes) {
    return attributes.get(io.grpc.Grpc.TRANSPORT_ATTR_SSL_SESSION);
  }

  /** Creates a channel to host:port without a bandwidth limit. */
  public static ManagedChannel channel(String address, ConnectionOptions options, SslContext tls) {
    return channel(DialTarget.of(HostPort.parse(address)), options, tls, null, null);
  }

  /**
   * Creates a channel, which connects when it is first used. The caller must shut it down.
   *
   * @param tls null for plaintext
   * @param limiter paces what the channel writes; null for no limit
   * @param arrivals observes what the channel reads; may be null
   */
  public static ManagedChannel channel(
      DialTarget destination,
      ConnectionOptions options,
      SslContext tls,
      BandwidthLimiter limiter,
      ArrivalMonitor arrivals) {
    NettyChannelBuilder builder =
        DirectChannel.builder(destination.address(), destination.host())
            .eventLoopGroup(LOOPS)
            .channelFactory(() -> clientChannel(options, tls != null, limiter, arrivals))
            .directExecutor();
    return (tls == null ? builder.usePlaintext() : builder.sslContext(tls))
        .disableRetry()
        .withOption(ChannelOption.ALLOCATOR, POOL)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.connectTimeout().toMillis())
        .flowControlWindow(options.flowWindowBytes())
        .maxInboundMessageSize(options.maxMessageBytes())
        .build();
  }

  /**
   * Starts a server that accepts one call at a time on each connection. The caller must shut it
   * down.
   *
   * @param owner names the user of the address in log and error messages
   * @param tls null for plaintext
   * @param limits apply to each connection until the service lifts them; null for no limits
   * @throws IllegalArgumentException if the address is malformed
   * @throws UncheckedIOException if the address cannot be bound
   */
  public static Server serve(
      BindableService service,
      String address,
      String owner,
      ConnectionOptions options,
      SslContext tls,
      HandshakeLimits limits) {
    HostPort own = HostPort.parse(address);
    InetSocketAddress local = new InetSocketAddress(own.host(), own.port());
    if (local.isUnresolved()) {
      throw cannotListen(address, owner, new UnknownHostException("the host has no address"));
    }
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(local)
            .bossEventLoopGroup(LOOPS)
            .workerEventLoopGroup(LOOPS)
            .channelFactory(
                () -> serverChannel(options, new ProtocolFilter(owner, tls != null), limits));
    Server server =
        (tls == null ? builder : builder.sslContext(tls))
            .directExecutor()
            .withChildOption(ChannelOption.ALLOCATOR, POOL)
            .addService(ServerInterceptors.intercept(service, GrpcFactory::interceptCall))
            .keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS) // KeepAlive replaces gRPC's.
            .permitKeepAliveTime(PERMIT_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxConcurrentCallsPerConnection(1)
            .maxConnectionIdle(IDLE_SECONDS, TimeUnit.SECONDS)
            .maxRstFramesPerWindow(MAX_RESETS, IDLE_SECONDS)
            .decompressorRegistry(DecompressorRegistry.emptyInstance())
            .flowControlWindow(options.flowWindowBytes())
            .maxInboundMessageSize(options.maxMessageBytes())
            .build();
    try {
      return server.start();
    } catch (IOException e) {
      throw cannotListen(address, owner, e);
    }
  }

  private static Channel clientChannel(
      ConnectionOptions options, boolean tls, BandwidthLimiter limiter, ArrivalMonitor arrivals) {
    Channel connection =
        LargeHttp2Frames.on(EPOLL ? new EpollSocketChannel() : new NioSocketChannel());
    Duration idle = Collections.max(List.of(options.keepAlive(), MIN_CLIENT_KEEP_ALIVE));
    connection.pipeline().addFirst(new KeepAlive(idle, options.keepAliveTimeout()));
    TlsMismatch.install(connection, tls);
    if (arrivals != null) {
      arrivals.observe(connection);
    }
    if (limiter != null) {
      Pacer.install(limiter, connection);
    }
    return connection;
  }

  private static ServerChannel serverChannel(
      ConnectionOptions options, ProtocolFilter filter, HandshakeLimits limits) {
    ServerChannel server = EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    ChannelHandler acceptor =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel connection = LargeHttp2Frames.on((Channel) accepted);
            connection
                .pipeline()
                .addFirst(new KeepAlive(options.keepAlive(), options.keepAliveTimeout()));
            filter.install(connection);
            if (limits != null) {
              limits.install(connection);
            }
            context.fireChannelRead(connection);
          }
        };
    server.pipeline().addLast(acceptor);
    return server;
  }

  private static UncheckedIOException cannotListen(String address, String owner, IOException e) {
    String reason = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
    return new UncheckedIOException(
        "cannot listen on "
            + address
            + " for "
            + owner
            + ": "
            + reason
            + "; correct its address in picsou.receiving.replicas, or set picsou.listen to an"
            + " address of this machine. If receivers may move, use picsou.receiving.places",
        e);
  }
}
