package io.picsou.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final long LIMIT = 16 << 20;

  @Test
  void eachSideIsARegionWithItsWorkersAndItsBroker() {
    assertThat(new Topology(3, 4, 60).shape().regions())
        .containsExactly(List.of("A0", "A1", "A2", "kafkaA"), List.of("B0", "B1", "B2", "kafkaB"));
  }

  @Test
  void onlySingleWorkersOnLoopbackShareABroker() {
    assertThat(new Topology(1, 0, 0).sharesBroker()).isTrue();
    assertThat(new Topology(3, 0, 0).sharesBroker()).isFalse();
    assertThat(new Topology(1, 0, 60).sharesBroker()).isFalse();
  }

  @Test
  void aFetchLastsManyRoundTripsWithinBounds() {
    assertThat(new Topology(3, 16, 60).fetchBytes(LIMIT)).isEqualTo(32 * 120_000);
    assertThat(new Topology(3, 1, 60).fetchBytes(LIMIT)).isEqualTo(1 << 20);
    assertThat(new Topology(3, 400, 60).fetchBytes(LIMIT)).isEqualTo(LIMIT);
    assertThat(new Topology(3, 0, 60).fetchBytes(LIMIT)).isEqualTo(LIMIT);
  }
}
