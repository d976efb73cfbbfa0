package io.picsou.core.multipath;

import static io.picsou.core.multipath.ResendBackoff.GROWTH;
import static io.picsou.core.multipath.ResendBackoff.MAX_NANOS;
import static io.picsou.core.multipath.ResendBackoff.MIN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResendBackoffTest {
  private final ResendBackoff backoff = new ResendBackoff();

  @Test
  void doesNotRunBeforeTheFirstLoss() {
    assertThat(backoff.isRunning(-1)).isFalse();
    assertThat(backoff.isRunning(1)).isFalse();
  }

  @Test
  void aLossDuringAPeriodDoesNotExtendIt() {
    backoff.start(0);
    backoff.start(MIN_NANOS - 1);
    assertEndsAt(MIN_NANOS);
  }

  @Test
  void growsUpToTheMaximumWhileLossesRecur() {
    long now = 0;
    for (long length = MIN_NANOS; length < GROWTH * GROWTH * MAX_NANOS; length *= GROWTH) {
      backoff.start(now);
      now += Math.min(length, MAX_NANOS);
      assertEndsAt(now);
    }
  }

  @Test
  void returnsToTheMinimumAfterALongTimeWithoutLoss() {
    backoff.start(0);
    backoff.start(MIN_NANOS);
    backoff.start(10 * MAX_NANOS);
    assertEndsAt(10 * MAX_NANOS + MIN_NANOS);
  }

  @Test
  void theClockMayWrapAround() {
    long now = Long.MAX_VALUE - 1;
    backoff.start(now);
    assertThat(backoff.isRunning(now)).isTrue();
    assertEndsAt(now + MIN_NANOS);
  }

  private void assertEndsAt(long nanos) {
    assertThat(backoff.isRunning(nanos - 1)).isTrue();
    assertThat(backoff.isRunning(nanos)).isFalse();
  }
}
