package io.picsou.transport.internal.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections to a plaintext port that do not speak HTTP/2, such as HTTP health checks. gRPC
 * would close them too, but would log a stack trace for each.
 */
final class NonGrpcConnectionFilter {
  private static final Logger LOG = LoggerFactory.getLogger(NonGrpcConnectionFilter.class);

  /**
   * The start of every HTTP/2 connection: the preface, and the header of a SETTINGS frame. The dots
   * stand for the frame's length, which may have any value.
   */
  private static final byte[] EXPECTED_START =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n...\u0004\u0000".getBytes(StandardCharsets.US_ASCII);

  private static final int PREFACE_BYTES = 24;
  private static final int LENGTH_BYTES = 3;

  private final String owner;
  private final AtomicBoolean reported = new AtomicBoolean();

  /**
   * @param owner names the endpoint in log messages
   */
  NonGrpcConnectionFilter(String owner) {
    this.owner = owner;
  }

  /** Applies the filter to a connection that a server has accepted. */
  void install(Channel connection) {
    connection.pipeline().addFirst(new Check());
  }

  @SuppressWarnings("FutureReturnValueIgnored") // there is nothing to do once it is closed
  private void reject(Channel caller) {
    if (reported.compareAndSet(false, true)) {
      LOG.warn(
          "{} was called by {}, which does not speak gRPC. Use a TCP health check on this"
              + " port, not HTTP. More such calls are not reported",
          owner,
          caller.remoteAddress());
    }
    caller.close();
  }

  private final class Check extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      int bytes = Math.min(EXPECTED_START.length, in.readableBytes());
      if (!startsLikeHttp2(in, bytes)) {
        in.skipBytes(in.readableBytes());
        reject(context.channel());
      } else if (bytes == EXPECTED_START.length) {
        context.pipeline().remove(this);
      }
    }

    private static boolean startsLikeHttp2(ByteBuf in, int bytes) {
      for (int i = 0; i < bytes; i++) {
        boolean fixed = i < PREFACE_BYTES || i >= PREFACE_BYTES + LENGTH_BYTES;
        if (fixed && in.getByte(in.readerIndex() + i) != EXPECTED_START[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
