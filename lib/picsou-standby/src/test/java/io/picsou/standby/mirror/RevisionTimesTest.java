package io.picsou.standby.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RevisionTimesTest {
  @Test
  void aTargetHasEveryWriteBeforeTheReportedTime() throws InterruptedException {
    Random random = new Random(1);
    RevisionTimes times = new RevisionTimes(0);
    List<Long> writeTimes = new ArrayList<>();
    int applied = 0;
    for (long now = 1; now < 10_000; now++) {
      switch (random.nextInt(3)) {
        case 0 -> writeTimes.add(now);
        case 1 -> times.sample(now, writeTimes::size);
        default -> applied = Math.min(writeTimes.size(), applied + random.nextInt(3));
      }
      long firstMissing = applied < writeTimes.size() ? writeTimes.get(applied) : now + 1;
      assertThat(times.advanceTo(applied)).isLessThan(firstMissing);
    }
  }

  @Test
  void anIdleSourceAdvancesTheTimeAndARestoredOneDoesNot() throws InterruptedException {
    RevisionTimes times = new RevisionTimes(7);
    times.sample(1_000, () -> 5);
    assertThat(times.advanceTo(7)).isZero();

    times.sample(2_000, () -> 7);
    times.sample(3_000, () -> 7);
    assertThat(times.advanceTo(7)).isEqualTo(3_000);
  }
}
