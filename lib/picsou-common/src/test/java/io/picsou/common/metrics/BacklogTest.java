package io.picsou.common.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void hasNoLagAtFirst() {
    assertThat(new Backlog(100).behind(100, SECOND)).isEqualTo(Lag.NONE);
  }

  @Test
  void reportsLagInEntriesBytesAndSeconds() {
    Backlog backlog = new Backlog(100);
    backlog.reached(110, 1_000, 100, SECOND);
    backlog.reached(120, 5_000, 100, 3 * SECOND);

    assertThat(backlog.behind(100, 4 * SECOND)).isEqualTo(new Lag(20, 5_000, 3));
    assertThat(backlog.behind(105, 4 * SECOND)).isEqualTo(new Lag(15, 4_500, 3));
    assertThat(backlog.behind(110, 4 * SECOND)).isEqualTo(new Lag(10, 4_000, 1));
    assertThat(backlog.behind(120, 4 * SECOND)).isEqualTo(Lag.NONE);
  }

  /**
   * A day without progress needs no more memory than a second, and does not lose the age of the
   * oldest entry.
   */
  @Test
  void theOldestEntryKeepsItsAgeDuringALongStall() {
    Backlog backlog = new Backlog(0);
    for (long i = 1; i <= 86_400; i++) {
      backlog.reached(i, 10 * i, 0, i * SECOND);
    }

    assertThat(backlog.behind(0, 86_401 * SECOND)).isEqualTo(new Lag(86_400, 864_000, 86_400));
  }

  @Test
  void isAccurateWithinItsResolution() {
    Random random = new Random(34);
    Backlog backlog = new Backlog(0);
    TreeMap<Long, Long> arrivals = new TreeMap<>();
    long last = 0;
    long done = 0;
    long now = 0;
    for (int i = 0; i < 50_000; i++) {
      now += random.nextInt(20_000_000);
      last += 1 + random.nextInt(10);
      arrivals.put(last, now);
      backlog.reached(last, 100 * last, done, now);
      done = Math.min(last, Math.max(done, last - random.nextInt(500)));

      Lag lag = backlog.behind(done, now);

      assertThat(lag.lagEntries()).isEqualTo(last - done);
      assertThat(lag.lagBytes()).isCloseTo(100 * (last - done), within(1L));
      if (done < last) {
        double age = (now - arrivals.higherEntry(done).getValue()) / 1e9;
        assertThat(lag.lagSeconds()).isBetween(age, age + 0.2);
      }
    }
  }
}
