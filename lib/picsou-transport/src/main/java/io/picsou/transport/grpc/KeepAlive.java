package io.picsou.transport.grpc;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose peer is gone. It replaces gRPC's keepalive, which counts only complete
 * HTTP/2 frames as signs of life, and so closes slow connections that still deliver. This handler
 * sits below TLS, and counts every byte.
 *
 * <p>An end pings if it has read nothing for the keepalive time, and closes the connection if it
 * then reads nothing for the timeout. That ping may be queued behind data for much longer. So an
 * end also pings if it has written nothing for the keepalive time: whoever receives a slow transfer
 * shows the other end that the connection is alive.
 */
final class KeepAlive extends ChannelDuplexHandler {
  /** The payload that distinguishes these pings from gRPC's. */
  private static final long PING = 0x706963736f75L;

  private static final int CHECKS_PER_TIMEOUT = 20;
  private static final long MIN_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final long idleNanos;
  private final long timeoutNanos;
  private final long checkNanos;
  private Future<?> checks;
  private Http2ConnectionHandler http;
  private long readAtNanos;
  private long writtenAtNanos;
  private long pingedAtNanos;

  /** Whether nothing has been read since the last ping. */
  private boolean unanswered;

  /** The last time at which TCP was known not to be waiting for a retransmission. */
  private long flowingAtNanos;

  KeepAlive(Duration idle, Duration timeout) {
    long shorter = Math.min(idle.toNanos(), timeout.toNanos());
    this.checkNanos = Math.max(MIN_CHECK_NANOS, shorter / CHECKS_PER_TIMEOUT);
    // The ping is early by the time that it and the close may each wait for the next check.
    this.idleNanos = idle.toNanos() - 2 * checkNanos;
    this.timeoutNanos = timeout.toNanos();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    readAtNanos = now(context);
    writtenAtNanos = readAtNanos;
    pingedAtNanos = readAtNanos;
    flowingAtNanos = readAtNanos;
    checks =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> check(context), checkNanos, checkNanos, TimeUnit.NANOSECONDS);
  }

  /** Also called when the connection is closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    checks.cancel(false);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    readAtNanos = now(context);
    flowingAtNanos = readAtNanos;
    unanswered = false;
    context.fireChannelRead(bytes);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // the result is the caller's promise
  public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
    writtenAtNanos = now(context);
    context.write(bytes, promise);
  }

  private void check(ChannelHandlerContext context) {
    long now = now(context);
    if (!context.channel().isActive() || !hasCall(context)) {
      flowingAtNanos = now;
      return;
    }
    if (!isRetransmitting(context)) {
      flowingAtNanos = now;
    }
    boolean silent = now - readAtNanos >= idleNanos;
    // Pings would pile up in a full queue, and gRPC closes a connection that pings too often.
    boolean idle = now - writtenAtNanos >= idleNanos && context.channel().isWritable();
    if (now - flowingAtNanos > timeoutNanos) {
      fail(context, "the peer has acknowledged no TCP segment");
    } else if (unanswered) {
      if (now - readAtNanos >= idleNanos + timeoutNanos && now - pingedAtNanos >= timeoutNanos) {
        fail(context, "the peer has not answered a ping");
      }
    } else if ((silent || idle) && now - pingedAtNanos >= idleNanos) {
      ping(context, now);
    }
  }

  /** A connection without a call needs no pings, because other timeouts apply to it. */
  private boolean hasCall(ChannelHandlerContext context) {
    if (http == null) {
      http = context.pipeline().get(Http2ConnectionHandler.class);
      if (http == null) {
        return false;
      }
      http.decoder().frameListener(new PingAckFilter(http.decoder().frameListener()));
    }
    return http.connection().numActiveStreams() > 0;
  }

  /**
   * Returns whether TCP has had a retransmission timeout, and no acknowledgment since. The socket
   * option TCP_USER_TIMEOUT is not used for this, because it also closes a connection to a proxy
   * whose buffer is full and drains slowly.
   */
  private static boolean isRetransmitting(ChannelHandlerContext context) {
    return context.channel() instanceof EpollSocketChannel socket
        && socket.tcpInfo().retransmits() > 0;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a ping that is not written is not answered
  private void ping(ChannelHandlerContext context, long nowNanos) {
    pingedAtNanos = nowNanos;
    unanswered = true;
    ChannelHandlerContext httpContext = context.pipeline().context(http);
    http.encoder().writePing(httpContext, false, PING, httpContext.newPromise());
    httpContext.flush();
  }

  /** Tells gRPC the reason, and closes the socket without waiting for queued bytes. */
  @SuppressWarnings("FutureReturnValueIgnored") // nothing depends on the result of closing
  private void fail(ChannelHandlerContext context, String problem) {
    long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
    context.fireExceptionCaught(new IOException(problem + " within " + millis + " ms"));
    context.close();
  }

  private static long now(ChannelHandlerContext context) {
    return context.executor().ticker().nanoTime();
  }

  /** Hides the answers to these pings from gRPC, which would log a warning for each. */
  private static final class PingAckFilter extends Http2FrameListenerDecorator {
    PingAckFilter(Http2FrameListener grpc) {
      super(grpc);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long payload) throws Http2Exception {
      if (payload != PING) {
        super.onPingAckRead(context, payload);
      }
    }
  }
}
