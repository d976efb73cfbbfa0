package io.picsou.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class AckTest {
  @Property(seed = "1")
  void wordAndRangeQueriesAgreeWithSingleEntries(
      @ForAll long seed, @ForAll @IntRange(max = 4) int words) {
    Random random = new Random(seed);
    long held = random.nextInt(200);
    long[] phi = random.longs(words).map(word -> word | random.nextLong()).toArray();
    Ack ack = new Ack(held, held, phi);

    for (long from = 1; from < held + 64L * words + 130; from++) {
      long word = ack.word(from);
      long end = from;
      while (ack.shows(end)) {
        end++;
      }
      for (int bit = 0; bit < 64; bit++) {
        assertThat((word >>> bit & 1) != 0).isEqualTo(ack.shows(from + bit));
        assertThat(ack.showsAll(from, from + bit)).isEqualTo(from + bit < end);
      }
    }
  }

  @Property(seed = "1")
  void detectsWithdrawnEntries(@ForAll long seed, @ForAll @IntRange(max = 3) int words) {
    Random random = new Random(seed);
    long held = random.nextInt(200);
    Ack before = new Ack(held, held, random.longs(words).toArray());
    long[] later = before.phi().clone();
    Arrays.setAll(later, word -> later[word] | random.nextLong());
    Ack more = new Ack(held, held, later);
    long last = random.nextInt(500);

    assertThat(more.keeps(before, last)).isTrue();
    if (before.keeps(more, last)) {
      for (long entry = 1; entry <= last; entry++) {
        assertThat(before.shows(entry)).as("entry %s", entry).isEqualTo(more.shows(entry));
      }
    }
  }

  /** Byzantine receivers acknowledge sequence numbers that no log will ever reach. */
  @Test
  void comparesAnyAcknowledgmentsAtOnce() {
    Ack endless = new Ack(Long.MAX_VALUE, Long.MAX_VALUE, new long[1]);
    Ack honest = new Ack(3, 7, new long[] {0b110});

    assertThat(honest.keeps(endless, Long.MAX_VALUE)).isFalse();
    assertThat(endless.keeps(honest, Long.MAX_VALUE)).isTrue();
    assertThat(honest.keeps(honest, Long.MAX_VALUE)).isTrue();
  }
}
