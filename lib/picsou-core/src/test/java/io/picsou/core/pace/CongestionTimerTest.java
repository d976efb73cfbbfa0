package io.picsou.core.pace;

import static io.picsou.core.pace.CongestionTimer.MAX_PAUSE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CongestionTimerTest {
  private static final long START = -5_000;
  private static final long END = START + MAX_PAUSE_NANOS;
  private static final int ENOUGH = 10;

  private final CongestionTimer congestion = new CongestionTimer(ENOUGH * CongestionTimer.STEPS);

  @Test
  void aPeerThatKeepsCausingPausesIsPersistentlySlowUntilItKeepsUp() {
    long now = START;
    for (int pauses = 0; pauses < 3; pauses++, now += 2 * MAX_PAUSE_NANOS) {
      assertThat(congestion.isPersistent()).isFalse();
      congestion.observe(true, 0, now);
      congestion.observe(false, ENOUGH, now + MAX_PAUSE_NANOS);
    }
    assertThat(congestion.isPersistent()).isTrue();
    congestion.observe(false, 0, now + 8 * MAX_PAUSE_NANOS);
    assertThat(congestion.isPersistent()).isFalse();
  }

  @Test
  void oneLongStallCountsAsOnePause() {
    congestion.observe(true, 0, START);
    congestion.observe(false, ENOUGH, START + 60 * MAX_PAUSE_NANOS);
    assertThat(congestion.isPersistent()).isFalse();
  }

  @Test
  void anUncongestedPeerCausesNoPause() {
    congestion.observe(false, 0, START);
    assertThat(congestion.lasts()).isFalse();
    assertThat(congestion.isWorthAPause(false, START)).isFalse();
    assertThat(congestion.deadlineNanos(false, START)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void thePauseStartsWithTheFirstObservationAndTimesOut() {
    assertThat(congestion.isWorthAPause(true, START)).as("before the first look").isTrue();
    assertThat(congestion.deadlineNanos(true, START)).isEqualTo(Long.MAX_VALUE);
    congestion.observe(true, 0, START);
    assertThat(congestion.deadlineNanos(true, START)).isEqualTo(END);
    assertThat(congestion.isWorthAPause(true, END - 1)).isTrue();
    assertThat(congestion.isWorthAPause(true, END)).isFalse();
    assertThat(congestion.deadlineNanos(true, END)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theTimerResetsOnceThePeerHasDrainedEnough() {
    congestion.observe(true, 0, START);
    congestion.observe(false, ENOUGH - 1, START + 1);
    assertThat(congestion.lasts()).isTrue();
    congestion.observe(true, 0, END);
    assertThat(congestion.isWorthAPause(true, END)).as("it took too little").isFalse();
    congestion.observe(false, 1, END);
    assertThat(congestion.lasts()).isFalse();
    congestion.observe(true, 0, END);
    assertThat(congestion.deadlineNanos(true, END)).isEqualTo(END + MAX_PAUSE_NANOS);
  }

  @Test
  void bytesDrainedBeforeTheCongestionDoNotCount() {
    congestion.observe(true, 100 * ENOUGH, START);
    congestion.observe(false, 0, START + 1);
    assertThat(congestion.lasts()).isTrue();
  }
}
