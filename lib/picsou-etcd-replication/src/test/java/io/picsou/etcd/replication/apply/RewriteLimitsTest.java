package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.etcd.replication.readiness.Storage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RewriteLimitsTest {
  private static final long MIB = 1 << 20;

  /** All sizes are in MiB. A file that is larger than the keys shows an earlier peak of history. */
  @ParameterizedTest
  @CsvSource({
    "1000, 100, 100, 0, 250",
    "1000, 100, 100, 300, 150",
    "1000, 330, 780, 0, 35",
    "1000, 100, 780, 0, 35",
    "1000, 700, 700, 0, 50",
    "1000, 100, 850, 0, 0",
    "0, 100, 100, 0, 1",
    "-1, 100, 100, 0, 2000"
  })
  void supersededRevisionsLeaveRoomForThePeakOfTheHistory(
      long quota, long keys, long file, long reserve, long expected) {
    long superseded = 0;
    while (superseded < 2_000 * MIB) {
      long used = keys * MIB + superseded;
      Storage storage =
          new Storage(Math.max(file * MIB, used), used, quota * MIB, List.of(), false);
      long credit = SpaceBudget.credit(storage, superseded, reserve * MIB);
      if (credit < 4_096) {
        break;
      }
      superseded += credit;
    }
    assertThat(Math.min(2_000, (superseded + MIB / 2) / MIB)).isEqualTo(expected);
  }

  @Test
  void anAlarmLeavesNoCredit() {
    Storage storage = new Storage(MIB, MIB, 1_000 * MIB, List.of("NOSPACE"), false);
    assertThat(SpaceBudget.credit(storage, 0, 0)).isZero();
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
