package io.picsou.transport.internal.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of callers of a plaintext port that do not speak HTTP/2, such as health
 * checks. gRPC would do so with a stack trace for each. Goes into the pipeline of a server.
 */
final class NonGrpcConnectionFilter extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(NonGrpcConnectionFilter.class);

  /** How HTTP/2 begins: with this text, and a frame of settings of any length. */
  private static final byte[] BEGINNING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n...\u0004\u0000".getBytes(StandardCharsets.US_ASCII);

  private static final int PREFACE_BYTES = 24;
  private static final int LENGTH_BYTES = 3;

  private final String owner;
  private final AtomicBoolean reported = new AtomicBoolean();

  /**
   * @param owner of the port, for the log
   */
  NonGrpcConnectionFilter(String owner) {
    this.owner = owner;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object connection) {
    ((Channel) connection).pipeline().addFirst(new Check());
    context.fireChannelRead(connection);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // there is nothing to do once it is closed
  private void hangUp(Channel caller) {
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
      int bytes = Math.min(BEGINNING.length, in.readableBytes());
      if (!beginsRightly(in, bytes)) {
        in.skipBytes(in.readableBytes());
        hangUp(context.channel());
      } else if (bytes == BEGINNING.length) {
        context.pipeline().remove(this);
      }
    }

    private static boolean beginsRightly(ByteBuf in, int bytes) {
      for (int i = 0; i < bytes; i++) {
        boolean fixed = i < PREFACE_BYTES || i >= PREFACE_BYTES + LENGTH_BYTES;
        if (fixed && in.getByte(in.readerIndex() + i) != BEGINNING[i]) {
          return false;
        }
      }
      return true;
    }
  }
}
