package io.picsou.baseline.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Frame;
import java.nio.ByteBuffer;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ReorderBufferTest {
  private static final int PAYLOAD = 10;

  private static ByteBuffer entry(long sequence) {
    return ByteBuffer.wrap(EntryCodec.encode(Entry.of(sequence, new byte[PAYLOAD])));
  }

  /**
   * Each entry is delivered once and in order, however the partitions interleave, repeat or pause.
   */
  @Property(tries = 300, seed = "1")
  void restoresTheLog(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 5) int count,
      @ForAll @IntRange(min = 1, max = 4) int stripe,
      @ForAll @IntRange(min = 0, max = 20) int after,
      @ForAll @IntRange(min = 1, max = 500) int room) {
    Partitions partitions = new Partitions(count, stripe);
    ReorderBuffer buffer = new ReorderBuffer(partitions, after, room, 100);
    Random random = new Random(seed);
    long end = after + 50L;
    long[] next = new long[count];
    for (int p = 0; p < count; p++) {
      // From a few entries too early, as after a restart.
      next[p] = partitions.firstAfter(p, Math.max(0, after - 2 * count));
    }
    long expected = after + 1L;
    for (int round = 0; expected <= end; round++) {
      assertThat(round).as("stuck at entry " + expected).isLessThan(20_000);
      int p = random.nextInt(count);
      if (next[p] <= end && !buffer.shouldPause(p)) {
        assertThat(buffer.add(p, next[p], entry(next[p]))).isTrue();
        long last = random.nextInt(8) == 0 ? Math.max(0, next[p] - count - 1) : next[p];
        next[p] = partitions.firstAfter(p, last);
      }
      for (Frame run = buffer.next(); run != null; run = buffer.next()) {
        assertThat(run.first()).isEqualTo(expected);
        assertThat(Frame.verified(run.bytes()).count()).isEqualTo(run.count());
        expected = run.last() + 1;
      }
    }
    assertThat(expected).isEqualTo(end + 1);
    assertThat(buffer.waitingBytes()).isZero();
  }

  @Test
  void detectsAGap() {
    ReorderBuffer buffer = new ReorderBuffer(new Partitions(2, 1), 0, 1000, 1000);
    assertThat(buffer.add(0, 1, entry(1))).isTrue();
    assertThat(buffer.add(0, 5, entry(5))).isFalse();
    assertThat(buffer.expected(0)).isEqualTo(3);
  }

  @Test
  void countsDuplicates() {
    ReorderBuffer buffer = new ReorderBuffer(new Partitions(2, 1), 4, 1000, 1000);
    assertThat(buffer.add(0, 3, entry(3))).isTrue();
    assertThat(buffer.add(0, 5, entry(5))).isTrue();
    assertThat(buffer.add(0, 5, entry(5))).isTrue();
    assertThat(buffer.duplicates()).isEqualTo(2);
    assertThat(buffer.next().count()).isEqualTo(1);
  }

  @Test
  void onlyThePartitionThatIsAheadIsFull() {
    ReorderBuffer buffer =
        new ReorderBuffer(new Partitions(2, 1), 0, 2L * entry(1).remaining(), 1000);
    buffer.add(1, 2, entry(2));
    assertThat(buffer.shouldPause(1)).isTrue();
    assertThat(buffer.shouldPause(0)).isFalse();
    buffer.add(0, 1, entry(1));
    assertThat(buffer.next().last()).isEqualTo(2);
    assertThat(buffer.canResume(1)).isTrue();
  }
}
