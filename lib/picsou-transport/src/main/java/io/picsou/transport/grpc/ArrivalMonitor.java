package io.picsou.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * Reports that a large message is arriving on a connection. gRPC shows a message only when it is
 * complete, which can take many seconds on a slow line, so this handler counts the bytes that the
 * socket has delivered since the last complete message. Only the connection's event loop may use
 * it, unless a method says otherwise.
 */
public final class ArrivalMonitor extends ChannelInboundHandlerAdapter {
  /** Pings and probes are smaller than this, and a full TCP segment is larger. */
  static final int MIN_BYTES = 512;

  /** Fewer than {@link #MIN_BYTES} are forgotten after this time, so that pings do not add up. */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The minimum time between two reports. */
  static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Runnable listener;
  private long bytes;
  private long firstByteNanos;
  private long nextReportNanos = Long.MIN_VALUE;
  private volatile boolean pending;

  /**
   * @param listener runs on the event loop while a message is arriving, so it must not block
   */
  public ArrivalMonitor(Runnable listener) {
    this.listener = listener;
  }

  /** Starts to observe a connection, below TLS. It need not be registered yet. */
  public void observe(Channel connection) {
    connection.pipeline().addFirst(this);
  }

  /** Records that the bytes so far have become a complete message. */
  public void completed() {
    bytes = 0;
    pending = false;
  }

  /** Returns whether bytes of a large message wait to be read. Any thread may call this. */
  public boolean isPending() {
    return pending;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    long now = context.executor().ticker().nanoTime();
    if (bytes == 0 || (!pending && now - firstByteNanos > FORGET_NANOS)) {
      bytes = 0;
      firstByteNanos = now;
    }
    bytes += message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
    context.fireChannelRead(message); // This calls completed() if the bytes end a message.
    pending = bytes >= MIN_BYTES;
    if (pending && now >= nextReportNanos) {
      nextReportNanos = now + REPORT_NANOS;
      listener.run();
    }
  }
}
