package io.picsou.common;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Tracks a timeout of any length. Every call reads the clock. Threads may share a timer without a
 * lock only if none of them resets it.
 */
public final class Timer {
  private final Time time;
  private final Duration timeout;
  private long startNanos;
  private long lengthNanos;

  Timer(Time time, Duration timeout) {
    this.time = time;
    this.timeout = timeout;
    reset();
  }

  /** Starts a timer on the system's clock. */
  public static Timer start(Duration timeout) {
    return Time.SYSTEM.timer(timeout);
  }

  /** Returns a timer on the system's clock that is expired until its first reset. */
  public static Timer expired(Duration timeout) {
    Timer timer = start(timeout);
    timer.reset(Duration.ZERO);
    return timer;
  }

  public void reset() {
    reset(timeout);
  }

  /** Restarts the timer with another timeout, which applies until the next reset. */
  public void reset(Duration length) {
    startNanos = time.nanoseconds();
    lengthNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(length)); // The conversion saturates.
  }

  public boolean isExpired() {
    return remainingNanos() == 0;
  }

  /** Returns the time since the start or the last reset, which may exceed the timeout. */
  public Duration elapsed() {
    return Duration.ofNanos(time.nanoseconds() - startNanos);
  }

  public Duration remaining() {
    return Duration.ofNanos(remainingNanos());
  }

  public long remainingNanos() {
    return Math.max(0, lengthNanos - (time.nanoseconds() - startNanos));
  }

  /** Sleeps for a duration, or until the timer expires if that is sooner. */
  public void sleep(Duration duration) throws InterruptedException {
    Duration remaining = remaining();
    time.sleep(duration.compareTo(remaining) < 0 ? duration : remaining);
  }
}
