package io.picsou.core.pace;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.LinkOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CongestionWindowTest {
  private static final int SENDERS = 4;
  private static final long MAX = 32L << 20;
  private static final long ROUND = 8_000_000;
  private static final long QUICK = CongestionWindow.ROOM * ROUND;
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
    window.quacked(bytes, START, START + delay);
  }

  @Test
  void growsWithEntriesInTimeUpToItsLimit() {
    assertThat(grown()).isZero();
    quack(CongestionWindow.PART * 100, QUICK);
    assertThat(grown()).isEqualTo(100);
    quack(CongestionWindow.PART * MAX, QUICK);
    assertThat(window.bytes()).isEqualTo(MAX);
  }

  @Test
  void shrinksWithLateEntriesDownToItsFloor() {
    quack(CongestionWindow.PART * 1_000, 1);
    quack(CongestionWindow.PART * 100, QUICK + 1);
    assertThat(grown()).isEqualTo(900);
    quack(CongestionWindow.PART * MAX, QUICK + 1);
    assertThat(grown()).isZero();
  }

  @Test
  void onALongPathMoreIsInTime() {
    long path = 5 * REORDER;
    quack(CongestionWindow.PART * 100, ROUND + path);
    quack(CongestionWindow.PART * 100, QUICK + CongestionWindow.ROOM * path);
    assertThat(grown()).isEqualTo(200);
    quack(CongestionWindow.PART * 100, QUICK + CongestionWindow.ROOM * path + 1);
    assertThat(grown()).isEqualTo(100);
  }

  @Test
  void roundsCountUpToTheReorderingWindowButAtLeastTwo() {
    assertThat(window(MAX, REORDER / 3, REORDER).allowedNanos()).isEqualTo(REORDER);
    assertThat(window(MAX, REORDER, REORDER).allowedNanos())
        .isEqualTo(CongestionWindow.LEAST_ROUNDS * REORDER);
  }

  @Test
  void shortRunsDoNotMeasureThePath() {
    window.offered(RUN);
    quack(RUN, 3 * QUICK);
    long allowed = window.allowedNanos();
    quack(RUN / 4, 1);
    assertThat(window.allowedNanos()).isEqualTo(allowed);
    quack(RUN / 2, 1);
    assertThat(window.allowedNanos()).isEqualTo(QUICK);
  }

  @Test
  void measuresThePathAnewNowAndThen() {
    quack(CongestionWindow.PART * 100, 1);
    long now = START;
    for (int period = 0; period < 2; period++) {
      now += CongestionWindow.PERIOD_NANOS + QUICK;
      assertThat(window.allowedNanos()).isEqualTo(QUICK);
      window.quacked(CongestionWindow.PART, now - 3 * QUICK, now);
    }
    assertThat(window.allowedNanos()).isGreaterThan(3 * QUICK);
  }

  @Test
  void hasRoomForRunsOfEverySenderWithinHalfOfItsLimit() {
    window.offered(MAX / 64);
    assertThat(window.bytes()).isEqualTo(CongestionWindow.RUNS * SENDERS * MAX / 64);
    for (int run = 0; run < 10 * CongestionWindow.USUAL_OF; run++) {
      window.offered(MAX);
    }
    assertThat(window.bytes()).isEqualTo(MAX / CongestionWindow.RUNS_PART);
  }

  @Test
  void aSmallLimitIsUsedAsItIs() {
    CongestionWindow small = window(5_000, ROUND, REORDER);
    assertThat(small.bytes()).isEqualTo(5_000);
    small.quacked(1_000_000, START, START + 1);
    assertThat(small.bytes()).isEqualTo(5_000);
  }
}
