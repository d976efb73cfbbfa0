package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
  private static NavigableMap<Long, Long> times(int entries, LongUnaryOperator millis) {
    NavigableMap<Long, Long> times = new TreeMap<>();
    for (long sequence = 1; sequence <= entries; sequence++) {
      times.put(sequence, millis.applyAsLong(sequence));
    }
    return times;
  }

  @Test
  void theRateLeavesTheStartOut() {
    Map<Long, Long> packed = Map.of(10L, 0L, 20L, 9_000L, 60L, 9_500L, 100L, 10_000L);

    Round round = Arrivals.ofBacklog(new TreeMap<>(packed)).round();

    assertThat(round.metrics().get(Round.RATE)).as("80 entries in a second").isEqualTo(80);
  }

  @Test
  void oneRecordHasNoRate() {
    NavigableMap<Long, Long> one = new TreeMap<>(Map.of(100L, 5L));

    assertThat(Arrivals.ofBacklog(one).round().metrics()).isEmpty();
  }

  @Test
  void anEntryArrivesWithTheRecordThatHasIt() {
    NavigableMap<Long, Long> arrivals = new TreeMap<>(Map.of(5L, 510L, 6L, 603L, 10L, 1_001L));

    Round round = Arrivals.ofLoad(times(10, i -> 100 * i), arrivals, true).round();

    assertThat(round.metrics().get("latency p50 ms")).isCloseTo(110, within(0.5));
    assertThat(round.metrics().get("latency p99 ms")).isCloseTo(310, within(0.5));
    assertThat(round.metrics().get(Metrics.LAG)).as("of entry 1").isEqualTo(410);
  }

  @Test
  void whatArrivesAfterTheLoadHasEndedDoesNotCount() {
    NavigableMap<Long, Long> written = times(100, i -> 100 * i);
    NavigableMap<Long, Long> arrivals = times(100, i -> i <= 25 ? 400 * i : 10_500);

    Round round = Arrivals.ofLoad(written, arrivals, false).round();

    assertThat(round.metrics().get(Round.RATE)).isEqualTo(2.5);
    assertThat(round.metrics().get(Metrics.COMMITTED)).isEqualTo(10);
    assertThat(round.metrics().get(Metrics.LAG))
        .as("entry 25 took from 2.5 s to 10 s")
        .isEqualTo(7_500);
    assertThat(round.metrics()).doesNotContainKey("latency p50 ms");
  }
}
