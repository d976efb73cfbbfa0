package io.picsou.connect.sink.internal.apply;

import java.time.Duration;

/**
 * Trouble of a target that passes by itself: the worker is told of it at once, and then once in a
 * while, because it logs each time. Not thread-safe.
 */
public final class FailureThrottle {
  /** The pause between two reports. */
  public static final Duration REPEAT = Duration.ofMinutes(1);

  private boolean lasts;
  private long toldNanos;

  /** Whether another failure is to be reported. */
  public boolean tells(long nowNanos) {
    if (lasts && nowNanos - toldNanos < REPEAT.toNanos()) {
      return false;
    }
    lasts = true;
    toldNanos = nowNanos;
    return true;
  }

  /** The target works. */
  public void ended() {
    lasts = false;
  }
}
