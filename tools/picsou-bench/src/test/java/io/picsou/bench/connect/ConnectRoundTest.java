package io.picsou.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConnectRoundTest {
  @Test
  void theRateLeavesTheStartOut() {
    Map<Long, Long> packed = Map.of(10L, 0L, 20L, 9_000L, 60L, 9_500L, 100L, 10_000L);
    ConnectRound results = ConnectRound.ofRate(new TreeMap<>(packed));
    assertThat(results.perSecond()).as("80 entries in a second").isEqualTo(80);
  }

  @Test
  void oneRecordHasNoRate() {
    assertThat(ConnectRound.ofRate(new TreeMap<>(Map.of(100L, 5L))).perSecond()).isZero();
  }

  @Test
  void anEntryArrivesWithTheRecordThatHasIt() {
    TreeMap<Long, Long> sent = new TreeMap<>();
    for (long entry = 1; entry <= 10; entry++) {
      sent.put(entry, 100 * entry);
    }
    TreeMap<Long, Long> arrivals = new TreeMap<>(Map.of(5L, 510L, 6L, 603L, 10L, 1_001L));
    ConnectRound results = ConnectRound.ofLatency(sent, arrivals);
    assertThat(results.millis()).containsExactly(1L, 3L, 10L, 101L, 110L, 201L, 210L, 301L, 310L);
    assertThat(results.percentile(50)).isEqualTo(110);
    assertThat(results.percentile(99)).isEqualTo(310);
  }
}
