package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnconfirmedClaimTimerTest {
  private static final long TIMEOUT = 100;
  private static final long START = -7;

  private final UnconfirmedClaimTimer claim = new UnconfirmedClaimTimer(TIMEOUT);

  @Test
  void firesForAClaimThatIsRepeatedPastTheTimeout() {
    assertThat(claim.check(9, 5, START)).isFalse();
    assertThat(claim.check(9, 5, START + TIMEOUT)).as("a clock may jump").isFalse();
    assertThat(claim.check(8, 5, START + TIMEOUT)).isTrue();
    assertThat(claim.check(9, 5, START + 2 * TIMEOUT - 1)).as("at most once per timeout").isFalse();
    assertThat(claim.check(9, 5, START + 2 * TIMEOUT)).isTrue();
  }

  @Test
  void doesNotFireForAClaimThatIsConfirmedLater() {
    for (int made = 0; made < 10; made++) {
      assertThat(claim.check(made + 1, made, START + made * TIMEOUT)).isFalse();
    }
  }
}
