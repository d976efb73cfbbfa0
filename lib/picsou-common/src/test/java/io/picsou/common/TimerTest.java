package io.picsou.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

class TimerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The clock overflows during each test, as {@link System#nanoTime} may. */
  private long nowNanos = Long.MAX_VALUE - 1;

  private final Time time =
      new Time() {
        @Override
        public long nanoseconds() {
          return nowNanos;
        }

        @Override
        public void sleep(Duration duration) {
          nowNanos += duration.toNanos();
        }
      };

  @Test
  void aTimerExpiresExactlyAtItsTimeout() throws InterruptedException {
    Timer timer = time.timer(TIMEOUT);
    time.sleep(TIMEOUT.minusNanos(1));
    assertThat(timer.isExpired()).isFalse();
    assertThat(timer.remaining()).isEqualTo(Duration.ofNanos(1));

    time.sleep(Duration.ofNanos(1));
    assertThat(timer.isExpired()).isTrue();
  }

  @Test
  void anExpiredTimerKeepsMeasuringTheElapsedTime() throws InterruptedException {
    Timer timer = time.timer(TIMEOUT);
    time.sleep(Duration.ofSeconds(25));
    assertThat(timer.remaining()).isZero();
    assertThat(timer.elapsed()).hasSeconds(25);
  }

  @Test
  void anotherTimeoutAppliesUntilTheNextReset() throws InterruptedException {
    Timer timer = time.timer(TIMEOUT);
    time.sleep(Duration.ofSeconds(4));
    timer.reset(Duration.ofSeconds(1));
    assertThat(timer.elapsed()).isZero();
    assertThat(timer.remaining()).hasSeconds(1);

    timer.reset();
    assertThat(timer.remaining()).isEqualTo(TIMEOUT);
  }

  @Test
  void aSleepEndsWhenTheTimerExpires() throws InterruptedException {
    Timer timer = time.timer(TIMEOUT);
    timer.sleep(Duration.ofSeconds(7));
    assertThat(timer.elapsed()).hasSeconds(7);
    timer.sleep(Duration.ofSeconds(7));
    assertThat(timer.elapsed()).isEqualTo(TIMEOUT);
    timer.sleep(Duration.ofSeconds(7));
    assertThat(timer.elapsed()).isEqualTo(TIMEOUT);
  }

  @Test
  void extremeTimeoutsDoNotOverflow() throws InterruptedException {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    Timer longest = time.timer(forever);
    Timer negative = time.timer(forever.negated());
    time.sleep(TIMEOUT);
    assertThat(longest.remaining()).isGreaterThan(Duration.ofDays(100_000));
    assertThat(negative.isExpired()).isTrue();
  }

  @Test
  void aTimerThatBeginsExpiredRunsAfterAReset() {
    Timer timer = Timer.expired(Duration.ofDays(1));
    assertThat(timer.isExpired()).isTrue();
    timer.reset();
    assertThat(timer.isExpired()).isFalse();
  }
}
