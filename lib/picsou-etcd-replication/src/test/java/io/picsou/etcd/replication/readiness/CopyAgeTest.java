package io.picsou.etcd.replication.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyAgeTest {
  private static final Instant TIME = Instant.parse("2026-01-31T12:00:00Z");

  @Test
  void aClockThatIsBehindNeverGivesAnAgeOfZero() {
    assertThat(CopyAge.seconds(TIME, TIME.minusMillis(200))).isPositive();
    assertThat(CopyAge.seconds(TIME, TIME.minusSeconds(2))).isNaN();
  }

  @Test
  void theOperatorGetsTheTimeAndTheAge() {
    assertThat(CopyAge.describe("b", Optional.of(TIME), TIME.plusSeconds(210)))
        .contains("complete up to 2026-01-31T12:00:00Z, which is 210 s ago");
    assertThat(CopyAge.describe("b", Optional.of(TIME), TIME.minusSeconds(9)))
        .contains("ahead of this machine's clock");
    assertThat(CopyAge.describe("b", Optional.empty(), TIME)).contains("unknown");
  }
}
