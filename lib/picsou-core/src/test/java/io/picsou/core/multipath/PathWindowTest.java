package io.picsou.core.multipath;

import static io.picsou.core.multipath.PathWindow.INITIAL_BYTES;
import static io.picsou.core.multipath.PathWindow.MAX_GROWTH;
import static io.picsou.core.multipath.PathWindow.MIN_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PathWindowTest {
  private static final long RTT = 100_000_000;

  private final PathWindow window = new PathWindow(RTT);

  @Test
  void theSecondHalfIsPacedAndAFullWindowHasNoRoom() {
    assertThat(window.hasRoom()).isTrue();
    window.onSent(INITIAL_BYTES / 2);
    assertThat(window.hasRoom()).isFalse();
    assertThat(window.isPaced()).isTrue();

    window.endBurst();
    assertThat(window.hasRoom()).isTrue();
    window.onSent(INITIAL_BYTES / 2);
    window.endBurst();
    assertThat(window.hasRoom()).isFalse();
    assertThat(window.isPaced()).isFalse();
  }

  @Test
  void growthPerRoundTripIsBounded() {
    window.onSent(INITIAL_BYTES);
    window.onRemoved(INITIAL_BYTES);
    window.resize(INITIAL_BYTES, RTT, 1_000 * RTT);
    assertThat(window.bytes()).isEqualTo((long) (MAX_GROWTH * INITIAL_BYTES));
    assertThat(window.inFlightBytes()).isZero();
  }

  @Test
  void aWindowThatIsHardlyUsedKeepsItsSize() {
    for (int i = 0; i < 100; i++) {
      deliver(100, RTT);
    }
    assertThat(window.bytes()).isEqualTo(INITIAL_BYTES);
  }

  @Test
  void followsTheBandwidthDelayProductUpAndDown() {
    for (long product : new long[] {4 << 20, 256 << 10}) {
      for (int round = 0; round < 100; round++) {
        deliver(window.bytes(), Math.max(RTT, RTT * window.bytes() / product));
      }
      assertThat(window.bytes()).isBetween(product, 3 * product);
    }
  }

  @Test
  void aDelayThatRemainsAtTheSmallestWindowBelongsToThePath() {
    deliver(window.bytes(), RTT);
    deliver(window.bytes(), 100 * RTT);
    assertThat(window.bytes()).isEqualTo(MIN_BYTES);

    deliver(window.bytes(), 100 * RTT);
    assertThat(window.minRttNanos()).isEqualTo(100 * RTT);
    assertThat(window.bytes()).isGreaterThan(MIN_BYTES);
  }

  @Test
  void theRoundTripTimeRisesAtOnceAndFallsGradually() {
    deliver(100, 5 * RTT);
    assertThat(window.rttNanos()).isEqualTo(5 * RTT);
    deliver(100, RTT);
    assertThat(window.rttNanos()).isGreaterThan(RTT).isLessThan(5 * RTT);
  }

  @Test
  void samplesOfOtherPathsCountOnlyUntilItHasItsOwn() {
    window.assumeRtt(RTT / 2);
    assertThat(window.rttNanos()).isEqualTo(RTT / 2);
    assertThat(window.isMeasured()).isFalse();

    deliver(100, RTT);
    window.assumeRtt(RTT / 2);
    assertThat(window.rttNanos()).isEqualTo(RTT);
  }

  @Test
  void restartsFromTheMinimumAfterALoss() {
    window.onSent(INITIAL_BYTES);
    window.onLoss(3 * RTT);
    assertThat(window.bytes()).isEqualTo(MIN_BYTES);
    assertThat(window.inFlightBytes()).isZero();
    assertThat(window.rttNanos()).isEqualTo(3 * RTT);
    assertThat(window.hasRoom()).isTrue();
  }

  private void deliver(long bytes, long sampleNanos) {
    int size = Math.toIntExact(bytes);
    window.onSent(size);
    window.onRemoved(size);
    window.onRttSample(sampleNanos, 1);
    window.resize(size, sampleNanos, 0);
  }
}
