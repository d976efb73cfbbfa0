package io.picsou.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connects two HTTP/2 endpoints in memory, over a line whose rate and clock the test controls. */
@SuppressWarnings("FutureReturnValueIgnored") // writes to an embedded channel do not fail
class KeepAliveTest {
  private static final int STREAM = 3;
  private static final int STEPS_PER_SECOND = 20;
  private static final int UNLIMITED = 1 << 20;

  private final List<String> errors = new ArrayList<>();
  private final End client = new End(Http2FrameCodecBuilder.forClient().build());
  private final End server = new End(Http2FrameCodecBuilder.forServer().build());

  @BeforeEach
  void startCall() {
    run(1, UNLIMITED);
    ChannelHandlerContext context = client.context();
    client
        .http
        .encoder()
        .writeHeaders(context, STREAM, new DefaultHttp2Headers(), 0, false, context.newPromise());
    client.channel.flush();
    run(1, UNLIMITED);
  }

  @Test
  void anIdleConnectionStaysOpen() {
    run(100, UNLIMITED);
    assertThat(errors).isEmpty();
  }

  /** One frame takes 800 s at this rate, and all pings of its sender are queued behind it. */
  @Test
  void aConnectionThatDeliversOneByteAtATimeStaysOpen() {
    ChannelHandlerContext context = client.context();
    ByteBuf data = Unpooled.wrappedBuffer(new byte[16_000]);
    client.http.encoder().writeData(context, STREAM, data, 0, false, context.newPromise());
    client.channel.flush();

    run(300, 1);

    assertThat(client.queued.isReadable()).isTrue();
    assertThat(errors).isEmpty();
    assertThat(client.channel.isOpen() && server.channel.isOpen()).isTrue();
  }

  @Test
  void bothEndsCloseADeadConnectionAfterTheKeepAliveTimeAndTheTimeout() {
    run(12, 0); // The client's last read was 2 s before this, and the server's 1 s.
    assertThat(errors).isEmpty();

    run(2, 0);

    assertThat(client.channel.isOpen() || server.channel.isOpen()).isFalse();
    assertThat(errors).hasSize(2).containsOnly("the peer has not answered a ping within 5000 ms");
  }

  private void run(int seconds, int bytesPerStep) {
    for (int i = 0; i < seconds * STEPS_PER_SECOND; i++) {
      client.step(server, bytesPerStep);
      server.step(client, bytesPerStep);
    }
  }

  private final class End extends ChannelInboundHandlerAdapter {
    final EmbeddedChannel channel;
    final Http2ConnectionHandler http;
    final ByteBuf queued = Unpooled.buffer();

    End(Http2ConnectionHandler http) {
      this.http = http;
      this.channel = new EmbeddedChannel(http);
      channel.freezeTime();
      channel
          .pipeline()
          .addFirst(new KeepAlive(Duration.ofSeconds(10), Duration.ofSeconds(5)), this);
    }

    ChannelHandlerContext context() {
      return channel.pipeline().context(http);
    }

    void step(End peer, int maxBytes) {
      channel.advanceTimeBy(1_000 / STEPS_PER_SECOND, TimeUnit.MILLISECONDS);
      channel.runPendingTasks();
      for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
        queued.writeBytes(out);
        out.release();
      }
      int bytes = Math.min(maxBytes, queued.readableBytes());
      if (bytes > 0) {
        peer.channel.writeInbound(queued.readBytes(bytes));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      errors.add(cause.getMessage());
    }
  }
}
