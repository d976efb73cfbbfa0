package io.picsou.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArrivalMonitorTest {
  private final EmbeddedChannel connection = new EmbeddedChannel();
  private int reports;
  private final ArrivalMonitor monitor = new ArrivalMonitor(() -> reports++);

  @BeforeEach
  void observe() {
    connection.freezeTime();
    monitor.observe(connection);
  }

  @Test
  void reportsALargeMessageOncePerIntervalUntilItIsComplete() {
    read(ArrivalMonitor.MIN_BYTES);
    read(1_000);
    assertThat(reports).isOne();

    connection.advanceTimeBy(10, TimeUnit.SECONDS);
    read(1);
    assertThat(reports).as("however slowly it continues").isEqualTo(2);

    monitor.completed();
    connection.advanceTimeBy(ArrivalMonitor.REPORT_NANOS, TimeUnit.NANOSECONDS);
    read(40);
    assertThat(reports).isEqualTo(2);
    assertThat(monitor.isPending()).isFalse();
  }

  @Test
  void pingsDoNotAddUp() {
    for (int i = 0; i < 1_000; i++) {
      read(80);
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
    }
    assertThat(reports).isZero();
  }

  private void read(int bytes) {
    connection.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
  }
}
