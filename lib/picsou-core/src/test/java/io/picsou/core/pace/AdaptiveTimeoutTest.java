package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  @Test
  void doublesOncePerPeriodAndDecaysWithoutSpuriousRepairs() {
    AdaptiveTimeout patience = new AdaptiveTimeout(100, 1_000);
    patience.onSpurious(10);
    patience.onSpurious(11);
    assertThat(patience.nanos()).isEqualTo(200);
    for (long now = 200; now < 10_000; now += 100) {
      patience.onSpurious(now);
    }
    assertThat(patience.nanos()).isEqualTo(1_000);
    for (long now = 10_000; now < 1_000_000; now += 1_000) {
      patience.decay(now);
    }
    assertThat(patience.nanos()).isEqualTo(100);
  }
}
