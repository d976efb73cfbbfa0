package io.picsou.standby.pair.model;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The monotonic clock of a command, which tests replace. */
public interface Time {
  Time SYSTEM =
      new Time() {
        @Override
        public Duration now() {
          return Duration.ofNanos(System.nanoTime());
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
          TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        }
      };

  /** Returns the time since an arbitrary origin. */
  Duration now();

  /** Returns at once if the duration is not positive. */
  void sleep(Duration duration) throws InterruptedException;
}
