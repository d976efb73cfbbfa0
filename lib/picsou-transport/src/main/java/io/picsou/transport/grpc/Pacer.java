package io.picsou.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;

/**
 * Writes a connection's bytes in small slices, at the times that a {@link BandwidthLimiter} grants.
 * It sits below TLS, so it counts what crosses the network, and even a large message arrives as a
 * steady stream.
 *
 * <p>Queued bytes make the channel unwritable, which stops the HTTP/2 encoder. That bounds the
 * queue, and keeps HTTP/2 frames small.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes the connection if a write fails
final class Pacer extends ChannelOutboundHandlerAdapter {
  private final BandwidthLimiter limiter;
  private final CoalescingBufferQueue queue;

  /** Whether a slice waits for its time or for the socket. */
  private boolean busy;

  private boolean watchingCall;

  private Pacer(BandwidthLimiter limiter, Channel connection) {
    this.limiter = limiter;
    this.queue = new CoalescingBufferQueue(connection, 4, true);
  }

  /** Installs a pacer directly above the socket. */
  static void install(BandwidthLimiter limiter, Channel connection) {
    int slice = limiter.sliceBytes();
    connection.config().setWriteBufferWaterMark(new WriteBufferWaterMark(2 * slice, 4 * slice));
    connection.pipeline().addFirst(new Pacer(limiter, connection));
  }

  @Override
  public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
    queue.add((ByteBuf) bytes, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (!watchingCall) {
      watchCall(context);
    }
    if (busy || queue.isEmpty()) {
      return;
    }
    busy = true;
    int bytes = Math.min(limiter.sliceBytes(), queue.readableBytes());
    long delay = limiter.reserve(bytes, context.executor().ticker().nanoTime());
    context.executor().schedule(() -> writeSlice(context, bytes), delay, TimeUnit.NANOSECONDS);
  }

  private void writeSlice(ChannelHandlerContext context, int bytes) {
    if (queue.isEmpty()) {
      return; // The connection was closed meanwhile.
    }
    ChannelPromise written = context.newPromise();
    context
        .writeAndFlush(queue.remove(bytes, written), written)
        .addListener(result -> {
          if (result.isSuccess()) {
            busy = false;
            flush(context);
          }
        });
  }

  /**
   * Closes the socket when the connection's only call ends while data is queued. gRPC would first
   * write that data, and for all that time the receiver would refuse a restarted sender.
   */
  private void watchCall(ChannelHandlerContext context) {
    Http2ConnectionHandler http = context.pipeline().get(Http2ConnectionHandler.class);
    if (http == null) {
      return;
    }
    watchingCall = true;
    http.connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream call) {
                if (queue.readableBytes() > limiter.sliceBytes()) {
                  context.executor().execute(context::close);
                }
              }
            });
  }

  /** Also called when the connection is closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    queue.releaseAndFailAll(new ClosedChannelException());
  }
}
