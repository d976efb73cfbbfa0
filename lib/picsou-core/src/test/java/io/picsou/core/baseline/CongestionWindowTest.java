package io.picsou.core.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.LinkOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CongestionWindowTest {
  private static final int SENDERS = 4;
  private static final long MAX = 32L << 20;
  private static final long ROUND = 8_000_000;
  private static final long QUICK = CongestionWindow.DELAY_FACTOR * ROUND;
  private static final long REORDER = 3 * QUICK;
  private static final long RUN = 80_000;

  /** A time may be negative. */
  private static final long START = -5;

  private final CongestionWindow window = window(MAX, ROUND, REORDER);

  private static CongestionWindow window(long maxBytes, long roundNanos, long reorderNanos) {
    LinkOptions options =
        new LinkOptions(
            1,
            1,
            0,
            LinkOptions.Acks.DURABLE,
            maxBytes,
            2 * maxBytes,
            0,
            Duration.ofNanos(roundNanos / SENDERS),
            Duration.ofNanos(reorderNanos),
            Duration.ofNanos(reorderNanos));
    return new CongestionWindow(SENDERS, options);
  }

  private long grown() {
    return window.bytes() - CongestionWindow.FLOOR_BYTES;
  }

  private void quack(long bytes, long delay) {
    window.onQuacked(bytes, START, START + delay);
  }

  @Test
  void growsWithEntriesInTimeUpToItsLimit() {
    assertThat(grown()).isZero();
    quack(CongestionWindow.CHANGE_DIVISOR * 100, QUICK);
    assertThat(grown()).isEqualTo(100);
    quack(CongestionWindow.CHANGE_DIVISOR * MAX, QUICK);
    assertThat(window.bytes()).isEqualTo(MAX);
  }

  @Test
  void shrinksWithLateEntriesDownToItsFloor() {
    quack(CongestionWindow.CHANGE_DIVISOR * 1_000, 1);
    quack(CongestionWindow.CHANGE_DIVISOR * 100, QUICK + 1);
    assertThat(grown()).isEqualTo(900);
    quack(CongestionWindow.CHANGE_DIVISOR * MAX, QUICK + 1);
    assertThat(grown()).isZero();
  }

  @Test
  void allowsMoreDelayOnALongPath() {
    long path = 5 * REORDER;
    quack(CongestionWindow.CHANGE_DIVISOR * 100, ROUND + path);
    quack(CongestionWindow.CHANGE_DIVISOR * 100, QUICK + CongestionWindow.DELAY_FACTOR * path);
    assertThat(grown()).isEqualTo(200);
    quack(CongestionWindow.CHANGE_DIVISOR * 100, QUICK + CongestionWindow.DELAY_FACTOR * path + 1);
    assertThat(grown()).isEqualTo(100);
  }

  @Test
  void roundsCountUpToTheReorderingWindowButAtLeastTwo() {
    assertThat(window(MAX, REORDER / 3, REORDER).allowedNanos()).isEqualTo(REORDER);
    assertThat(window(MAX, REORDER, REORDER).allowedNanos())
        .isEqualTo(CongestionWindow.MIN_ROUNDS * REORDER);
  }

  @Test
  void shortRunsDoNotMeasureThePath() {
    window.onOffered(RUN);
    quack(RUN, 3 * QUICK);
    long allowed = window.allowedNanos();
    quack(RUN / 4, 1);
    assertThat(window.allowedNanos()).isEqualTo(allowed);
    quack(RUN / 2, 1);
    assertThat(window.allowedNanos()).isEqualTo(QUICK);
  }

  @Test
  void measuresThePathDelayPeriodically() {
    quack(CongestionWindow.CHANGE_DIVISOR * 100, 1);
    long now = START;
    for (int period = 0; period < 2; period++) {
      now += CongestionWindow.PERIOD_NANOS + QUICK;
      assertThat(window.allowedNanos()).isEqualTo(QUICK);
      window.onQuacked(CongestionWindow.CHANGE_DIVISOR, now - 3 * QUICK, now);
    }
    assertThat(window.allowedNanos()).isGreaterThan(3 * QUICK);
  }

  @Test
  void hasRoomForRunsOfEverySenderWithinHalfOfItsLimit() {
    window.onOffered(MAX / 64);
    assertThat(window.bytes()).isEqualTo(CongestionWindow.RUNS_PER_SENDER * SENDERS * MAX / 64);
    for (int run = 0; run < 10 * CongestionWindow.AVERAGED_RUNS; run++) {
      window.onOffered(MAX);
    }
    assertThat(window.bytes()).isEqualTo(MAX / CongestionWindow.RUNS_DIVISOR);
  }

  @Test
  void aSmallLimitIsUsedAsItIs() {
    CongestionWindow small = window(5_000, ROUND, REORDER);
    assertThat(small.bytes()).isEqualTo(5_000);
    small.onQuacked(1_000_000, START, START + 1);
    assertThat(small.bytes()).isEqualTo(5_000);
  }
}
