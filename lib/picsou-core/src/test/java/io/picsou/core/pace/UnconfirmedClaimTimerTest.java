package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnconfirmedClaimTimerTest {
  private static final long PATIENCE = 100;
  private static final long START = -7;

  private final UnconfirmedClaimTimer claim = new UnconfirmedClaimTimer(PATIENCE);

  @Test
  void firesForAClaimThatIsRepeatedPastTheTimeout() {
    assertThat(claim.check(9, 5, START)).isFalse();
    assertThat(claim.check(9, 5, START + PATIENCE)).as("a clock may jump").isFalse();
    assertThat(claim.check(8, 5, START + PATIENCE)).isTrue();
    assertThat(claim.check(9, 5, START + 2 * PATIENCE - 1)).as("once in a while").isFalse();
    assertThat(claim.check(9, 5, START + 2 * PATIENCE)).isTrue();
  }

  @Test
  void doesNotFireForAClaimThatIsConfirmedLater() {
    for (int made = 0; made < 10; made++) {
      assertThat(claim.check(made + 1, made, START + made * PATIENCE)).isFalse();
    }
  }
}
