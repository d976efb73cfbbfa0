package io.picsou.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs two connections that share a limit of 1,000 bytes per millisecond, in simulated time. */
@SuppressWarnings("FutureReturnValueIgnored") // writes to an embedded channel do not fail
class PacerTest {
  private static final int MESSAGE_BYTES = 1_000_000;

  private final MockTicker clock = Ticker.newMockTicker();
  private final BandwidthLimiter limiter = new BandwidthLimiter(1_000_000);
  private final List<EmbeddedChannel> connections = List.of(connection(), connection());
  private final long[] written = new long[2];

  @Test
  void oneConnectionGetsTheWholeRateInASteadyStream() {
    ChannelFuture done = send(0);
    for (int step = 1; step < 100; step++) {
      run(10);
      assertThat(written[0]).isBetween(step * 10_000L, step * 10_000L + limiter.sliceBytes());
    }
    assertThat(done.isDone()).isFalse();
    run(10);
    assertThat(done.isSuccess()).isTrue();
    assertThat(limiter.throttledNanos() / 1e9).isBetween(0.9, 1.0);
  }

  @Test
  void busyConnectionsShareTheRateEqually() {
    send(0);
    send(1);
    run(1_000);
    assertThat(written[0]).isBetween(495_000L, 505_000L);
    assertThat(written[1]).isBetween(495_000L, 505_000L);
  }

  @Test
  void anIdleTimeAllowsOnlyASmallBurst() {
    send(0);
    run(10_000);
    send(1);
    run(1);
    assertThat(written[1]).isBetween(1L, 21_000L);
  }

  @Test
  void queuedBytesStopTheWriterAndAreReleasedOnClose() {
    ByteBuf message = Unpooled.buffer().writeZero(MESSAGE_BYTES);
    ChannelFuture done = connections.get(0).writeAndFlush(message);
    run(10);
    assertThat(connections.get(0).isWritable()).isFalse();

    connections.get(0).close();
    run(10);

    assertThat(done.cause()).isNotNull();
    assertThat(message.refCnt()).isZero();
  }

  @Test
  void sharesFollowTheStakes() {
    Cluster sending =
        new Cluster(
            "s", 0, List.of(new Replica(0, "", 1), new Replica(1, "", 3)), Thresholds.crash(4));
    assertThat(BandwidthLimiter.share(400_000, sending, 0)).isEqualTo(100_000);
    assertThat(BandwidthLimiter.share(Long.MAX_VALUE, sending, 1))
        .isEqualTo(Long.MAX_VALUE / 4 * 3 + 2);
  }

  private EmbeddedChannel connection() {
    EmbeddedChannel connection = EmbeddedChannel.builder().ticker(clock).build();
    Pacer.install(limiter, connection);
    return connection;
  }

  private ChannelFuture send(int connection) {
    return connections
        .get(connection)
        .writeAndFlush(Unpooled.wrappedBuffer(new byte[MESSAGE_BYTES]));
  }

  private void run(int millis) {
    for (int step = 0; step < millis; step++) {
      clock.advance(1, TimeUnit.MILLISECONDS);
      for (int i = 0; i < connections.size(); i++) {
        EmbeddedChannel connection = connections.get(i);
        connection.runPendingTasks();
        for (ByteBuf out = connection.readOutbound();
            out != null;
            out = connection.readOutbound()) {
          written[i] += out.readableBytes();
          out.release();
        }
      }
    }
  }
}
