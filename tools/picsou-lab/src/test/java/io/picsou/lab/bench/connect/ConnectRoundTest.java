package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class ConnectRoundTest {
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

    ConnectRound round = ConnectRound.ofBacklog(new TreeMap<>(packed), null, null);

    assertThat(round.perSecond()).as("80 entries in a second").isEqualTo(80);
  }

  @Test
  void oneRecordHasNoRate() {
    NavigableMap<Long, Long> one = new TreeMap<>(Map.of(100L, 5L));

    assertThat(ConnectRound.ofBacklog(one, null, null).perSecond()).isZero();
  }

  @Test
  void anEntryArrivesWithTheRecordThatHasIt() {
    NavigableMap<Long, Long> arrivals = new TreeMap<>(Map.of(5L, 510L, 6L, 603L, 10L, 1_001L));

    ConnectRound round = ConnectRound.ofLoad(times(10, i -> 100 * i), arrivals, true, null, null);

    assertThat(round.millis()).containsExactly(1L, 3L, 10L, 101L, 110L, 201L, 210L, 301L, 310L);
    assertThat(round.percentile(50)).isEqualTo(110);
    assertThat(round.percentile(99)).isEqualTo(310);
    assertThat(round.lagMillis()).as("of entry 1").isEqualTo(410);
  }

  @Test
  void whatArrivesAfterTheLoadHasEndedDoesNotCount() {
    NavigableMap<Long, Long> written = times(100, i -> 100 * i);
    NavigableMap<Long, Long> arrivals = times(100, i -> i <= 25 ? 400 * i : 10_500);

    ConnectRound round = ConnectRound.ofLoad(written, arrivals, false, null, null);

    assertThat(round.perSecond()).isEqualTo(2.5);
    assertThat(round.writtenPerSecond()).isEqualTo(10);
    assertThat(round.lagMillis()).as("entry 25 took from 2.5 s to 10 s").isEqualTo(7_500);
    assertThat(round.millis()).isEmpty();
  }
}
