package io.picsou.transport.grpc;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.AdaptiveCumulator;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;

/**
 * Tunes an HTTP/2 connection for large messages, in ways that gRPC has no settings for. It raises
 * the maximum size of frames and of socket reads. It also avoids a copy: an HTTP/2 frame rarely
 * ends where a socket read does, and by default Netty copies each read to the end of the previous
 * one.
 *
 * <p>The handler goes first in the pipeline, configures the HTTP/2 handler once that exists, and
 * then removes itself.
 */
final class LargeHttp2Frames extends ChannelInboundHandlerAdapter {
  /**
   * The largest frame that the peer may send; HTTP/2's default is 16 kB. A frame is buffered until
   * it is complete, and no ping can pass it.
   */
  private static final int FRAME_BYTES = 2 << 20;

  /**
   * How many bytes may be queued for the socket. The HTTP/2 encoder writes no more than this at a
   * time, so Netty's default of 64 kB would also limit the frame size.
   */
  private static final WriteBufferWaterMark WATER_MARKS =
      new WriteBufferWaterMark(2 * FRAME_BYTES, 4 * FRAME_BYTES);

  /**
   * Reads smaller than this are copied together, because keeping them apart would cost more memory
   * than they hold.
   */
  private static final int MIN_PIECE_BYTES = 1 << 10;

  /** Reads grow up to this size while they fill their buffer. Netty's default is 64 kB. */
  private static final int READ_BYTES = 4 << 20;

  private LargeHttp2Frames() {}

  /** Installs the handler on a connection, and returns the connection. */
  static <C extends Channel> C on(C connection) {
    connection.config().setWriteBufferWaterMark(WATER_MARKS);
    connection
        .config()
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2048, READ_BYTES));
    connection.pipeline().addFirst(new LargeHttp2Frames());
    return connection;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Netty closes the connection if a write fails.
  public void channelRead(ChannelHandlerContext context, Object message) {
    context.fireChannelRead(message);
    Http2ConnectionHandler http = context.pipeline().get(Http2ConnectionHandler.class);
    if (http == null || context.isRemoved()) {
      return;
    }
    context.pipeline().remove(this);
    http.setCumulator(new AdaptiveCumulator(MIN_PIECE_BYTES));
    ChannelHandlerContext httpContext = context.pipeline().context(http);
    http.encoder()
        .writeSettings(
            httpContext, new Http2Settings().maxFrameSize(FRAME_BYTES), httpContext.newPromise());
  }
}
