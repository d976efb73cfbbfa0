package io.picsou.core.multipath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeliveryEstimatorTest {

  private static final long MILLIS = 1_000_000;
  private static final long SECOND = 1_000 * MILLIS;
  private static final long RTT = 100 * MILLIS;
  private static final long SAMPLED = 10 * SECOND;

  private final DeliveryEstimator estimator = new DeliveryEstimator(50 * MILLIS, 5 * SECOND, null);

  @BeforeEach
  void measureOneMegabytePerSecond() {
    estimator.setBusy(true);
    estimator.onRtt(RTT, 0);
    deliver(100_000, 3, false);
  }

  @Test
  void theTimeoutRisesAtOnceAndFallsSlowly() {
    assertThat(estimator.timeoutNanos()).isEqualTo(250 * MILLIS);
    estimator.onRtt(SECOND, SAMPLED);
    assertThat(estimator.timeoutNanos()).isEqualTo(2_050 * MILLIS);
    estimator.onRtt(RTT, SAMPLED + 5 * SECOND);
    assertThat(estimator.timeoutNanos()).isEqualTo(1_050 * MILLIS);
  }

  @Test
  void aQuietLineLimitsTheTimeoutAndQueuesNothing() {
    estimator.onRtt(8 * SECOND, SAMPLED);
    assertThat(estimator.timeoutNanos()).isGreaterThan(16 * SECOND);

    estimator.setBusy(false);

    assertThat(estimator.timeoutNanos()).isEqualTo(5 * SECOND);
    assertThat(estimator.transferNanos(1 << 20, 1, 0)).isZero();
  }

  @Test
  void aLowRateCountsOnlyIfThePathsWereTheLimit() {
    double before = estimator.rate();
    deliver(1_000, 1.5, false);
    assertThat(estimator.rate()).isEqualTo(before);
    deliver(1_000, 1.5, true);
    assertThat(estimator.rate()).isLessThan(before);
  }

  @Test
  void onlyAPieceThatWasSentLaterShowsTheRateOfAnActiveTransfer() {
    assertThat(estimator.activeTransferNanos(16_000, 48_000, 1, 0))
        .isCloseTo(16 * MILLIS, within(MILLIS));
    assertThat(estimator.activeTransferNanos(16_000, 48_000, 1, SAMPLED))
        .isCloseTo(3 * SECOND, within(MILLIS));
  }

  @Test
  void aQuietTransferIsJudgedByTheRateAtItsStart() {
    assertThat(estimator.transferNanos(16_000, 1, SAMPLED)).isCloseTo(16 * MILLIS, within(MILLIS));
    assertThat(estimator.transferNanos(16_000, 1, SAMPLED + SECOND))
        .isCloseTo(SECOND, within(MILLIS));
  }

  @Test
  void aSenderThatIsHeldUpUsesItsLastRate() {
    estimator.setHeldUp(true);

    assertThat(estimator.activeTransferNanos(16_000, 48_000, 1, SAMPLED))
        .isCloseTo(16 * MILLIS, within(MILLIS));
  }

  @Test
  void aCatchUpWithoutSamplesUsesTheRateOfNewEntries() {
    DeliveryEstimator catchUp = new DeliveryEstimator(50 * MILLIS, 5 * SECOND, estimator);
    catchUp.setBusy(true);

    assertThat(catchUp.transferNanos(16_000, 1, 0)).isCloseTo(16 * MILLIS, within(MILLIS));
  }

  private void deliver(int bytes, double lateness, boolean backlog) {
    estimator.onDelivered(bytes, estimator.deliveredBytes(), RTT, lateness, backlog, SAMPLED);
  }
}
