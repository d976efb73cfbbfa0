package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProbeTimerTest {
  private static final long MAX = 1_000;
  private static final long TIMEOUT = 300;

  private final ProbeTimer timer = new ProbeTimer(MAX);

  @Test
  void startsWithAHeartbeat() {
    assertThat(timer.isDue(50)).isFalse();
    assertThat(timer.nextNanos()).isEqualTo(50 + MAX);
    assertThat(timer.isDue(50 + MAX)).isTrue();
  }

  @Test
  void probesAfterATimeoutAndThenBacksOff() {
    timer.onOffered(0, TIMEOUT);
    timer.onProgress(100, TIMEOUT, false);
    timer.onOffered(200, TIMEOUT);
    assertThat(timer.isDue(100 + TIMEOUT - 1)).isFalse();
    assertThat(timer.isDue(100 + TIMEOUT)).isTrue();
    timer.onSent(400);
    assertThat(timer.nextNanos()).isEqualTo(400 + TIMEOUT);
    timer.onSent(700);
    assertThat(timer.nextNanos()).isEqualTo(700 + 2 * TIMEOUT);
    timer.onSent(1_300);
    assertThat(timer.nextNanos()).isEqualTo(1_300 + MAX);
    timer.onProgress(1_400, TIMEOUT, false);
    assertThat(timer.nextNanos()).isEqualTo(1_400 + TIMEOUT);
  }

  @Test
  void returnsToTheHeartbeatWhenAllIsQuacked() {
    timer.onOffered(0, TIMEOUT);
    timer.onProgress(100, TIMEOUT, true);
    assertThat(timer.nextNanos()).isEqualTo(100 + MAX);
    timer.onOffered(200, TIMEOUT);
    assertThat(timer.nextNanos()).isEqualTo(200 + TIMEOUT);
  }
}
