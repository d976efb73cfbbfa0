package io.picsou.rsm.etcd.internal.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.rsm.etcd.internal.readiness.Storage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RewriteLimitsTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    "1000, 100, 0, 549",
    "1000, 100, 300, 399",
    "1000, 700, 0, 799",
    "1000, 850, 0, 850",
    "0, 100, 0, 101",
    "-1, 100, 0, 2000"
  })
  void theDatabaseGrowsOnlyUpToItsLimit(long quota, long initial, long reserve, long expected) {
    SpaceBudget budget = new SpaceBudget();
    long used = initial - 1;
    do {
      used++;
      budget.update(
          new Storage(used * MIB, used * MIB, quota * MIB, List.of(), false), reserve * MIB);
    } while (used < 2_000 && budget.trySpend(MIB));
    assertThat(used).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 100, 1_000})
  void replicationKeepsTwoThirdsOfTheTimeAndGetsRegularPauses(long pollMillis) {
    long step = Duration.ofMillis(30).toNanos();
    RewritePace pace = new RewritePace(0);
    long now = 0;
    long busy = 0;
    long ended = 0;
    int pauses = 0;
    while (now < 10 * (RewritePace.BURST_NANOS + RewritePace.PAUSE_NANOS)) {
      now += Duration.ofMillis(pollMillis).toNanos();
      if (pace.isDue(now)) {
        pauses += now - ended >= RewritePace.PAUSE_NANOS ? 1 : 0;
        ended = Math.max(now + step, pace.deadline(now));
        assertThat(ended - now).isLessThanOrEqualTo(RewritePace.MAX_SLICE_NANOS);
        pace.onProgress(now, ended);
        busy += ended - now;
        now = ended;
      }
    }
    assertThat(busy).isBetween(now / 5, now / 3);
    assertThat(pauses).isBetween(9, 10);
  }
}
