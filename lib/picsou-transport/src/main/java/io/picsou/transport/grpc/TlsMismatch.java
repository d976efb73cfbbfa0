package io.picsou.transport.grpc;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import javax.net.ssl.SSLException;

/**
 * Fails an outgoing connection with a readable cause if only one of its ends uses TLS. A receiver
 * answers such a caller in its own protocol (see {@link ProtocolFilter}), so the first byte of the
 * answer shows which one it uses.
 */
public final class TlsMismatch extends ChannelInboundHandlerAdapter {
  /** The content types of the TLS records that can begin a connection (RFC 8446, section 5.1). */
  static final byte ALERT = 21;

  static final byte HANDSHAKE = 22;

  /** An HTTP/2 server begins with a SETTINGS frame, whose length is below 65,536. */
  private static final byte SETTINGS_LENGTH = 0;

  private final boolean tls;

  private TlsMismatch(boolean tls) {
    this.tls = tls;
  }

  /**
   * Applies the check to a connection that is about to be opened.
   *
   * @param tls whether this end uses TLS
   */
  static void install(Channel connection, boolean tls) {
    connection.pipeline().addFirst(new TlsMismatch(tls));
  }

  /** Returns whether TLS has ended a connection: this check, or the handshake itself. */
  public static boolean isTlsFailure(Status status) {
    Throwable cause = status.getCause();
    while (cause != null && !(cause instanceof SSLException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf answer && answer.isReadable()) {
      byte first = answer.getByte(answer.readerIndex());
      if (tls ? first == SETTINGS_LENGTH : first == ALERT) {
        answer.release();
        SSLException cause =
            new SSLException(
                tls
                    ? "the receiver does not use TLS, but this end does"
                    : "the receiver uses TLS, but this end does not");
        context.fireExceptionCaught(
            Status.UNAVAILABLE.withDescription("TLS mismatch").withCause(cause).asException());
        return;
      }
      context.pipeline().remove(this);
    }
    context.fireChannelRead(message);
  }
}
