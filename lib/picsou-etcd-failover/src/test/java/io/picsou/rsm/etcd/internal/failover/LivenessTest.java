package io.picsou.rsm.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LivenessTest {
  @ParameterizedTest
  @CsvSource({"5, 2, 7", "30, 10, 23", "30, 600, 7", "30, -600, 33", "3600, 0, 120", "0, 0, 7"})
  void aStandbyIsObservedUntilItsNextHeartbeatIsOverdue(long interval, long age, long seconds) {
    Instant last = Instant.parse("2026-01-31T12:00:00Z");
    assertThat(Liveness.period(last.minusSeconds(interval), last, last.plusSeconds(age)))
        .hasSeconds(seconds);
  }
}
