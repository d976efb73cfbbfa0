package io.picsou.standby.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LivenessTest {
  @ParameterizedTest
  @CsvSource({"0, 7", "5, 7", "6, 7", "7, 10", "30, 33", "3600, 120"})
  void aStandbyIsObservedForAWholeInterval(long interval, long seconds) {
    assertThat(Liveness.periodForInterval(Duration.ofSeconds(interval))).hasSeconds(seconds);
  }

  @ParameterizedTest
  @CsvSource({"-600, 120", "10, 110", "600, 7"})
  void afterACompactionTheLongestIntervalIsAssumed(long age, long seconds) {
    assertThat(Liveness.periodForUnknownInterval(Duration.ofSeconds(age))).hasSeconds(seconds);
  }
}
