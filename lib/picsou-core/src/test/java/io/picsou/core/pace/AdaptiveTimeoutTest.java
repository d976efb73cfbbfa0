package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  @Test
  void doublesOncePerWindowAndComesBackWhenItIsCalm() {
    AdaptiveTimeout patience = new AdaptiveTimeout(100, 1_000);
    patience.needless(10);
    patience.needless(11);
    assertThat(patience.nanos()).isEqualTo(200);
    for (long now = 200; now < 10_000; now += 100) {
      patience.needless(now);
    }
    assertThat(patience.nanos()).isEqualTo(1_000);
    for (long now = 10_000; now < 1_000_000; now += 1_000) {
      patience.settle(now);
    }
    assertThat(patience.nanos()).isEqualTo(100);
  }
}
