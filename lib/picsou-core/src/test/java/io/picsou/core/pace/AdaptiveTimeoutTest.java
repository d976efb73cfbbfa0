package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  @Test
  void doublesOncePerPeriodAndDecaysWithoutSpuriousRepairs() {
    AdaptiveTimeout timeout = new AdaptiveTimeout(100, 1_000);
    timeout.onSpurious(10);
    timeout.onSpurious(11);
    assertThat(timeout.nanos()).isEqualTo(200);
    for (long now = 200; now < 10_000; now += 100) {
      timeout.onSpurious(now);
    }
    assertThat(timeout.nanos()).isEqualTo(1_000);
    for (long now = 10_000; now < 1_000_000; now += 1_000) {
      timeout.decay(now);
    }
    assertThat(timeout.nanos()).isEqualTo(100);
  }
}
