package io.picsou.common;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A monotonic clock, which tests replace. */
public interface Time {
  Time SYSTEM = System::nanoTime;

  /** Returns the time since an arbitrary origin. */
  long nanoseconds();

  default Duration now() {
    return Duration.ofNanos(nanoseconds());
  }

  /** Returns at once if the duration is not positive. */
  default void sleep(Duration duration) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(duration.toNanos());
  }

  /** Starts a timer on this clock. */
  default Timer timer(Duration timeout) {
    return new Timer(this, timeout);
  }
}
