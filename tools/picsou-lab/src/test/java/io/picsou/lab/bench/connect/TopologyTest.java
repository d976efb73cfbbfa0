package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.net.TcpConditions;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final long LIMIT = 16 << 20;

  @Test
  void eachSideIsARegionWithItsWorkersAndItsBroker() {
    assertThat(new Topology(3, 4, 0, 60, 1).shape().regions())
        .containsExactly(
            List.of("A0", "A1", "A2", "kafkaA0"), List.of("B0", "B1", "B2", "kafkaB0"));
  }

  @Test
  void onlySingleWorkersOnLoopbackShareABroker() {
    assertThat(new Topology(1, 0, 0, 0, 1).sharesBroker()).isTrue();
    assertThat(new Topology(3, 0, 0, 0, 1).sharesBroker()).isFalse();
    assertThat(new Topology(1, 0, 0, 60, 1).sharesBroker()).isFalse();
  }

  @Test
  void aSharedLineLimitsAllLinksTogether() {
    Topology both = new Topology(3, 1, 4, 60, 1);
    assertThat(both.bytesPerSecond(1)).isEqualTo(125_000);
    assertThat(both.bytesPerSecond(9)).isEqualTo(500_000);
    assertThat(new Topology(3, 0, 4, 60, 1).bytesPerSecond(1)).isEqualTo(500_000);
  }

  @Test
  void aFetchLastsManyRoundTripsWithinBounds() {
    assertThat(new Topology(3, 16, 0, 60, 1).fetchBytes(LIMIT)).isEqualTo(32 * 120_000);
    assertThat(new Topology(3, 1, 0, 60, 1).fetchBytes(LIMIT)).isEqualTo(1 << 20);
    assertThat(new Topology(3, 400, 0, 60, 1).fetchBytes(LIMIT)).isEqualTo(LIMIT);
    assertThat(new Topology(3, 0, 0, 60, 1).fetchBytes(LIMIT)).isEqualTo(LIMIT);
  }

  @Test
  void packetLossLimitsEachConnectionExceptWithBbr() {
    Topology cubic = new Topology(3, 3, 0, 200, 60, new TcpConditions(0.1, "cubic"), 1);
    Topology bbr = new Topology(3, 3, 0, 200, 60, new TcpConditions(0.1, "bbr"), 1);

    assertThat(cubic.bytesPerSecond(1)).isBetween(900_000L, 1_000_000L);
    assertThat(cubic.bytesPerSecond(9)).isBetween(8_100_000L, 9_000_000L);
    assertThat(bbr.bytesPerSecond(1)).isEqualTo(25_000_000);
    assertThat(bbr.fetchBytes(Replicator.MAX_REMOTE_FETCH_BYTES)).isEqualTo(48_000_000);
  }
}
