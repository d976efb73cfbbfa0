package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.Time;
import java.time.Duration;

/** A clock that advances only while the code under test sleeps. */
public final class FakeTime implements Time {
  private static final Duration LIMIT = Duration.ofHours(1);

  private final Runnable afterSleep;
  private volatile Duration now = Duration.ZERO;

  public FakeTime(Runnable afterSleep) {
    this.afterSleep = afterSleep;
  }

  @Override
  public long nanoseconds() {
    return now.toNanos();
  }

  @Override
  public synchronized void sleep(Duration duration) {
    // Whole seconds keep long waits cheap.
    now = now.plusSeconds(Math.max(1, duration.toSeconds()));
    assertThat(now).as("every wait ends").isLessThan(LIMIT);
    afterSleep.run();
  }
}
