package io.picsou.transport.internal.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.AdaptiveCumulator;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;

/**
 * Carries large messages in few pieces, and takes them in without an extra copy, which gRPC has no
 * settings for. An HTTP/2 frame hardly ever ends where a read does, and Netty by default copies the
 * next read behind the rest of the last one. Goes first into a connection's pipeline, sets up its
 * HTTP/2 handler once there is one, and leaves.
 */
final class LargeHttp2Frames extends ChannelInboundHandlerAdapter {
  /**
   * What the other end may put into one frame; HTTP/2 has 16 kB unless told otherwise. Only whole
   * frames are a sign of life, and a connection that shows none for long is taken for dead.
   */
  private static final int FRAME_BYTES = 1 << 19;

  /**
   * How much may wait for the socket. HTTP/2 hands over no more at a time, so with Netty's 64 kB
   * frames would not get larger than that.
   */
  private static final WriteBufferWaterMark MARKS =
      new WriteBufferWaterMark(2 * FRAME_BYTES, 4 * FRAME_BYTES);

  /** Smaller pieces than this are copied together, or else they would take more than they hold. */
  private static final int LEAST_PIECE_BYTES = 1 << 10;

  private LargeHttp2Frames() {}

  /** Returns the connection, set up. */
  static <C extends Channel> C on(C connection) {
    connection.config().setWriteBufferWaterMark(MARKS);
    connection.pipeline().addFirst(new LargeHttp2Frames());
    return connection;
  }

  /** Returns the channel of a server, which sets up every connection that it accepts. */
  static <C extends Channel> C onAccepted(C server) {
    server.pipeline().addFirst(new Accepted());
    return server;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    context.fireChannelRead(message);
    Http2ConnectionHandler http = context.pipeline().get(Http2ConnectionHandler.class);
    if (http == null || context.isRemoved()) {
      return;
    }
    context.pipeline().remove(this);
    http.setCumulator(new AdaptiveCumulator(LEAST_PIECE_BYTES));
    ChannelHandlerContext its = context.pipeline().context(http);
    http.encoder()
        .writeSettings(its, new Http2Settings().maxFrameSize(FRAME_BYTES), its.newPromise());
  }

  private static final class Accepted extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      context.fireChannelRead(on((Channel) connection));
    }
  }
}
