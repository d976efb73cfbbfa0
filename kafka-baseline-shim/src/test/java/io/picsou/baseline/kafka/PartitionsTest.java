package io.picsou.baseline.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class PartitionsTest {
  @Test
  void firstEntryGoesToPartitionZero() {
    Partitions four = new Partitions(4, 1);
    assertThat(four.of(1)).isZero();
    assertThat(four.of(4)).isEqualTo(3);
    assertThat(four.of(5)).isZero();
  }

  @Test
  void aStripeStaysInOnePartition() {
    assertThat(LongStream.rangeClosed(1, 7).mapToObj(new Partitions(2, 3)::of))
        .containsExactly(0, 0, 0, 1, 1, 1, 0);
  }

  /** The formulas agree with counting the entries one by one. */
  @Property(seed = "1")
  void offsetsAreCounts(
      @ForAll @IntRange(min = 1, max = 9) int count,
      @ForAll @IntRange(min = 1, max = 5) int stripe,
      @ForAll @IntRange(min = 0, max = 60) int through) {
    Partitions partitions = new Partitions(count, stripe);
    long[] entries = new long[count];
    for (long sequence = 1; sequence <= through; sequence++) {
      entries[partitions.of(sequence)]++;
    }
    for (int p = 0; p < count; p++) {
      assertThat(partitions.entriesThrough(p, through)).isEqualTo(entries[p]);
      long next = through + 1L;
      while (partitions.of(next) != p) {
        next++;
      }
      assertThat(partitions.firstAfter(p, through)).isEqualTo(next);
    }
  }
}
