package io.picsou.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Connects two HTTP/2 endpoints in memory, and passes the bytes between them in small reads. */
class LargeHttp2FramesTest {
  /** Smaller than the initial flow-control window. */
  private static final int MESSAGE_BYTES = 60_000;

  private static final int READ_BYTES = 7_000;
  private static final int STREAM = 3;

  private final EmbeddedChannel client =
      new EmbeddedChannel(Http2FrameCodecBuilder.forClient().build());
  private final EmbeddedChannel server =
      new EmbeddedChannel(Http2FrameCodecBuilder.forServer().build());

  @Test
  void aLargeMessageIsOneFrame() {
    LargeHttp2Frames.on(client);
    LargeHttp2Frames.on(server);
    assertThat(framesOfOneMessage()).containsExactly(MESSAGE_BYTES);
    assertThat(client.pipeline().get(LargeHttp2Frames.class)).isNull();
    assertThat(server.pipeline().get(LargeHttp2Frames.class)).isNull();
  }

  @Test
  void aPeerWithoutTheHandlerGetsSmallFrames() {
    LargeHttp2Frames.on(client);
    assertThat(framesOfOneMessage()).hasSize(4);
  }

  /** Sends one message, checks the received bytes, and returns the sizes of its frames. */
  @SuppressWarnings("FutureReturnValueIgnored") // The test checks the bytes that arrive.
  private List<Integer> framesOfOneMessage() {
    exchange();
    Http2ConnectionHandler http = client.pipeline().get(Http2ConnectionHandler.class);
    ChannelHandlerContext httpContext = client.pipeline().context(http);
    Http2ConnectionEncoder encoder = http.encoder();
    encoder.writeHeaders(
        httpContext, STREAM, new DefaultHttp2Headers(), 0, false, httpContext.newPromise());
    ByteBuf message = Unpooled.buffer(MESSAGE_BYTES);
    while (message.writerIndex() < MESSAGE_BYTES) {
      message.writeByte(message.writerIndex() * 31);
    }
    encoder.writeData(httpContext, STREAM, message, 0, false, httpContext.newPromise());
    client.flush();
    exchange();
    return received();
  }

  private List<Integer> received() {
    List<Integer> sizes = new ArrayList<>();
    int sent = 0;
    for (Object frame = server.readInbound(); frame != null; frame = server.readInbound()) {
      if (frame instanceof Http2DataFrame data) {
        sizes.add(data.content().readableBytes());
        while (data.content().isReadable()) {
          assertThat(data.content().readByte()).isEqualTo((byte) (sent++ * 31));
        }
        data.release();
      }
    }
    return sizes;
  }

  /** Passes bytes in both directions until neither end has more to send. */
  @SuppressWarnings("ShortCircuitBoolean") // Each round serves both directions.
  private void exchange() {
    while (carry(client, server) | carry(server, client)) {
      client.runPendingTasks();
      server.runPendingTasks();
    }
  }

  private static boolean carry(EmbeddedChannel from, EmbeddedChannel to) {
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf out = from.readOutbound(); out != null; out = from.readOutbound()) {
      all.writeBytes(out);
      out.release();
    }
    boolean any = all.isReadable();
    while (all.isReadable()) {
      to.writeInbound(all.readBytes(Math.min(READ_BYTES, all.readableBytes())));
    }
    all.release();
    return any;
  }
}
