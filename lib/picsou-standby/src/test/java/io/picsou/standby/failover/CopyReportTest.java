package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopyReportTest {
  private final CopyReport report = new CopyReport();

  private String at(int second, long copied, long total) {
    return report.describe(new CopyProgress(copied, total), Duration.ofSeconds(second).toNanos());
  }

  @Test
  void theWaitForTheFirstKeyDoesNotCountForTheTimeLeft() {
    assertThat(at(0, 0, 4_000)).isEqualTo("0% copied, 0 of 4,000 keys");
    assertThat(at(65, 500, 4_000)).doesNotContain("left");
    assertThat(at(70, 1_000, 4_000))
        .isEqualTo("25% copied, 1,000 of 4,000 keys; about 3,000 keys or 31 s are left");
  }

  @Test
  void aCopyThatIsJoinedOrBeginsAgainHasNoRateYet() {
    assertThat(at(0, 50, 100)).doesNotContain("left");
    assertThat(at(5, 10, 100)).doesNotContain("left");
  }

  @Test
  void anUnfinishedCopyNeverShowsAHundredPercent() {
    assertThat(at(0, 0, 0)).startsWith("0%");
    assertThat(at(1, 7, 7)).startsWith("99%");
  }
}
