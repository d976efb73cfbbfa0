package io.picsou.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns away callers that use another protocol than a receiver's port: plaintext instead of TLS,
 * TLS instead of plaintext, or no gRPC at all, such as HTTP health checks. gRPC would close their
 * connections too, but would not name the cause, and would log a stack trace for each.
 */
final class ProtocolFilter {
  private static final Logger LOG = LoggerFactory.getLogger(ProtocolFilter.class);

  /**
   * The start of every HTTP/2 connection: the preface, and the header of a SETTINGS frame. The dots
   * stand for the frame's length, which may have any value.
   */
  private static final byte[] HTTP2_START =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n...\u0004\u0000".getBytes(StandardCharsets.US_ASCII);

  private static final int PREFACE_BYTES = 24;
  private static final int LENGTH_BYTES = 3;

  /** A TLS record with the fatal alert unexpected_message (RFC 8446, section 6). */
  private static final byte[] TLS_ALERT = {TlsMismatch.ALERT, 3, 3, 0, 2, 2, 10};

  private static final String ONE_SIDED =
      ". If it belongs to this link, give both ends the same picsou.secret, or certificates";

  private final String owner;
  private final boolean tls;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /**
   * @param owner names the endpoint in log messages
   * @param tls whether the port uses TLS
   */
  ProtocolFilter(String owner, boolean tls) {
    this.owner = owner;
    this.tls = tls;
  }

  /** Applies the filter to a connection that a server has accepted. */
  void install(Channel connection) {
    connection.pipeline().addFirst(new Check());
  }

  private void report(Channel caller, String problem) {
    if (reported.add(problem)) {
      LOG.warn(
          "{} was called by {}, which {}. More such calls are not reported",
          owner,
          caller.remoteAddress(),
          problem);
    }
  }

  private final class Check extends ByteToMessageDecoder {
    /**
     * Whether the caller has been answered in this port's protocol. It then closes the connection
     * itself, because a reset from here could overtake the answer.
     */
    private boolean isAnswered;

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing depends on a refused connection
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      int bytes = Math.min(HTTP2_START.length, in.readableBytes());
      if (isAnswered) {
        in.skipBytes(in.readableBytes());
      } else if (in.getByte(in.readerIndex()) == TlsMismatch.HANDSHAKE) {
        if (tls) {
          context.pipeline().remove(this);
        } else {
          // gRPC has already sent its SETTINGS frame.
          answer(context, in, "uses TLS, but this receiver does not");
        }
      } else if (!startsLikeHttp2(in, bytes)) {
        in.skipBytes(in.readableBytes());
        report(
            context.channel(),
            "does not speak gRPC. Use a TCP health check on this port, not HTTP");
        context.channel().close();
      } else if (bytes == HTTP2_START.length) {
        if (tls) {
          context.writeAndFlush(Unpooled.wrappedBuffer(TLS_ALERT));
          answer(context, in, "does not use TLS, but this receiver does");
        } else {
          context.pipeline().remove(this);
        }
      }
    }

    private void answer(ChannelHandlerContext context, ByteBuf in, String problem) {
      isAnswered = true;
      in.skipBytes(in.readableBytes());
      report(context.channel(), problem + ONE_SIDED);
    }

    private static boolean startsLikeHttp2(ByteBuf in, int bytes) {
      for (int i = 0; i < bytes; i++) {
        boolean fixed = i < PREFACE_BYTES || i >= PREFACE_BYTES + LENGTH_BYTES;
        if (fixed && in.getByte(in.readerIndex() + i) != HTTP2_START[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
