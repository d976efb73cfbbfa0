package io.picsou.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A non-blocking HTTP server for probes and scrapes. The JDK's server, which Prometheus' exporter
 * uses, holds a thread for each unfinished request, so a few slow clients fail a liveness probe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing follows the closing of a connection
final class ProbeServer implements AutoCloseable {
  /** Beyond this number the oldest connection is closed. */
  static final int MAX_CONNECTIONS = 256;

  private static final long CONNECTION_SECONDS = 10;
  private static final Response NOT_FOUND = new Response(404, "text/plain", "not found\n");
  private static final Response BAD_REQUEST = new Response(400, "text/plain", "bad request\n");

  record Response(int status, String contentType, String body) {}

  private final Map<String, Supplier<Response>> paths;
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("probes", true), NioIoHandler.newFactory());

  /** Oldest first. Used by the one event loop only. */
  private final Set<Channel> connections = new LinkedHashSet<>();

  private final Channel server;

  /**
   * @param paths the suppliers must not block
   */
  ProbeServer(InetSocketAddress address, Map<String, Supplier<Response>> paths) throws IOException {
    if (address.isUnresolved()) {
      loop.shutdownGracefully();
      throw new IOException("unknown host");
    }
    this.paths = paths;
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(new Acceptor())
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      loop.shutdownGracefully();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    server = bound.channel();
  }

  int port() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  private final class Acceptor extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel connection) {
      if (connections.size() >= MAX_CONNECTIONS) {
        connections.iterator().next().close();
      }
      connections.add(connection);
      Future<?> deadline =
          loop.schedule(() -> connection.close(), CONNECTION_SECONDS, TimeUnit.SECONDS);
      connection
          .closeFuture()
          .addListener(closed -> {
            connections.remove(connection);
            deadline.cancel(false);
          });
      connection.pipeline().addLast(new HttpServerCodec(), new Responder());
    }
  }

  private final class Responder extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        context.writeAndFlush(encode(respond(request))).addListener(ChannelFutureListener.CLOSE);
      }
    }

    private Response respond(HttpRequest request) {
      if (request.decoderResult().isFailure()) {
        return BAD_REQUEST;
      }
      String path = new QueryStringDecoder(request.uri()).rawPath();
      return paths.getOrDefault(path, () -> NOT_FOUND).get();
    }

    private static FullHttpResponse encode(Response response) {
      byte[] body = response.body().getBytes(UTF_8);
      FullHttpResponse encoded =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(response.status()),
              Unpooled.wrappedBuffer(body));
      encoded
          .headers()
          .set(HttpHeaderNames.CONTENT_TYPE, response.contentType())
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
          .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
      return encoded;
    }

    /** A client that resets its connection is not worth a line in the log. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
      if (!(cause instanceof IOException)) {
        context.fireExceptionCaught(cause);
      }
    }
  }
}
