package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.picsou.lab.bench.replica.ReplicaReport;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** One entry per millisecond, from a second after the clock's zero. */
class LatenciesTest {
  private static final long MILLI = 1_000_000;
  private static final long ORIGIN = 1_000 * MILLI;
  private static final double DIGITS = 0.01;

  private final Latencies latencies = new Latencies(1_000, ORIGIN);

  private static ReplicaReport receiver(long[] which, long... steps) {
    return new ReplicaReport(0, 0, 0, which, steps);
  }

  private static long at(long millis) {
    return ORIGIN + millis * MILLI;
  }

  @Test
  void theIntendedTimeFollowsFromTheSequence() {
    assertThat(latencies.intendedNanos(250)).isEqualTo(at(250));
  }

  @Test
  void theLastReceiverCounts() {
    ReplicaReport fast = receiver(null, 50, at(50), 100, at(101));
    ReplicaReport slow = receiver(null, 100, at(130));
    Histogram latency = latencies.between(List.of(fast, slow), at(99), at(100));
    assertThat(latency.getTotalCount()).isEqualTo(1);
    assertThat(latency.getMaxValue() / 1e6).isCloseTo(30, within(30 * DIGITS));
  }

  @Test
  void allEntriesThatWaitForAStalledSystemCount() {
    ReplicaReport stalled = receiver(null, 10, at(10), 1_000, at(1_000));
    Histogram latency = latencies.between(List.of(stalled), at(0), at(1_000));
    assertThat(latency.getTotalCount()).isEqualTo(1_000);
    assertThat(latency.getValueAtPercentile(50) / 1e6).isCloseTo(489, within(489 * DIGITS));
    assertThat(latency.getValueAtPercentile(99) / 1e6).isCloseTo(979, within(979 * DIGITS));
  }

  @Test
  void withSharesOnlyTheEntrysReceiverCounts() {
    long[] odd = {1, 1, 3, 3};
    long[] even = {2, 2};
    ReplicaReport first = receiver(odd, 1, at(3), 3, at(5));
    ReplicaReport second = receiver(even, 2, at(9));
    Histogram latency = latencies.between(List.of(first, second), at(0), at(4));
    assertThat(latency.getTotalCount()).as("entry 4 is lost").isEqualTo(3);
    assertThat(latency.getMaxValue() / 1e6).isCloseTo(7, within(7 * DIGITS));
  }

  @Test
  void withoutEntriesThereIsNoLatency() {
    assertThat(latencies.between(List.of(receiver(null)), at(0), at(100)).getTotalCount()).isZero();
  }
}
