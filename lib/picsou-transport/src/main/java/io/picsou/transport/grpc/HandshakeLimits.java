package io.picsou.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a receiver from connections whose hello has not been accepted yet, by limiting their
 * number, their duration and the bytes that they may send. It works on raw bytes, below TLS and
 * gRPC. Thread-safe.
 */
public final class HandshakeLimits {
  /**
   * Above this number of pending connections the oldest is closed, so that idle connections cannot
   * lock out a peer.
   */
  public static final int MAX_CONNECTIONS = 256;

  /** Enough for HTTP/2's preface and headers, and a hello with the stakes of two large clusters. */
  static final int MAX_BYTES = 16 << 10;

  /** The JDK's limit for a TLS handshake message, such as a certificate chain. */
  private static final int TLS_BYTES = 32 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(HandshakeLimits.class);

  private final String owner;
  private final Duration timeout;
  private final int maxBytes;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** The connections that await their handshake, oldest first. */
  private final Map<SocketAddress, Guard> pending = new LinkedHashMap<>();

  /**
   * @param owner names the endpoint in log messages
   */
  public HandshakeLimits(String owner, Duration timeout, boolean tls) {
    this.owner = owner;
    this.timeout = timeout;
    this.maxBytes = MAX_BYTES + (tls ? TLS_BYTES : 0);
  }

  /** Applies the limits to a connection that a server has accepted. */
  void install(Channel connection) {
    connection.pipeline().addFirst(new Guard(connection));
  }

  /**
   * Lifts the limits of a connection whose hello was accepted. Call this before the response is
   * sent.
   */
  public synchronized void lift(SocketAddress caller) {
    Guard guard = pending.remove(caller);
    if (guard != null) {
      guard.lifted = true;
    }
  }

  /** Returns a connection that awaits its handshake, or null if it was closed meanwhile. */
  public synchronized Channel connection(SocketAddress caller) {
    Guard guard = pending.get(caller);
    return guard == null ? null : guard.connection;
  }

  private void register(Guard guard) {
    Guard evicted;
    synchronized (this) {
      evicted = pending.put(guard.caller, guard);
      if (pending.size() > MAX_CONNECTIONS) {
        evicted = pending.remove(pending.keySet().iterator().next());
      }
    }
    if (evicted != null) {
      evicted.refuse("more than " + MAX_CONNECTIONS + " connections await their handshake");
    }
  }

  private synchronized void forget(Guard guard) {
    pending.remove(guard.caller, guard);
  }

  private final class Guard extends ChannelInboundHandlerAdapter {
    private final Channel connection;
    private final SocketAddress caller;
    private volatile boolean lifted;
    private Future<?> deadline;
    private long bytes;

    Guard(Channel connection) {
      this.connection = connection;
      this.caller = connection.remoteAddress();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      String late = "no valid hello within " + timeout.toMillis() + " ms";
      deadline =
          context.executor().schedule(() -> refuse(late), timeout.toNanos(), TimeUnit.NANOSECONDS);
      register(this);
    }

    /** Also called when the connection is closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      deadline.cancel(false);
      forget(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (lifted) {
        context.pipeline().remove(this);
      } else if (message instanceof ByteBuf buffer) {
        bytes += buffer.readableBytes();
        if (bytes > maxBytes) {
          buffer.release();
          refuse("more than " + maxBytes + " bytes before a valid hello");
          return;
        }
      }
      context.fireChannelRead(message);
    }

    /** Closes the socket directly, because gRPC's handler would first wait for open calls. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing depends on the result of closing
    void refuse(String reason) {
      ChannelHandlerContext head = connection.pipeline().firstContext();
      if (lifted || head == null) {
        return;
      }
      if (reported.add(reason)) {
        LOG.warn(
            "{} refused a connection from {}: {}. More of the same are not logged",
            owner,
            caller,
            reason);
      }
      head.close();
    }
  }
}
