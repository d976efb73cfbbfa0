package io.picsou.common;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Exponential backoff with jitter, and a time limit that starts at the first failure after a
 * success. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
public class Backoff {
  private static final int MAX_DOUBLINGS = 20;

  private final long firstPauseNanos;
  private final long longestPauseNanos;
  private final Duration limit;
  private int failures;
  private long failingSinceNanos;

  /**
   * @param limit how long attempts may keep failing before the backoff is {@link #exhausted}
   */
  public Backoff(Duration firstPause, Duration longestPause, Duration limit) {
    this.firstPauseNanos = firstPause.toNanos();
    this.longestPauseNanos = longestPause.toNanos();
    this.limit = limit;
  }

  public final void succeeded() {
    failures = 0;
  }

  /** Counts a failed attempt and returns the pause before the next one, in nanoseconds. */
  public final long failed(long nowNanos) {
    if (failures == 0) {
      failingSinceNanos = nowNanos;
    }
    int doublings = Math.min(failures++, MAX_DOUBLINGS);
    long pause = Math.min(longestPauseNanos, firstPauseNanos << doublings);
    return pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1);
  }

  /** Whether every attempt has failed for longer than the limit. */
  public final boolean exhausted(long nowNanos) {
    return failures > 0 && nowNanos - failingSinceNanos >= limit.toNanos();
  }

  public final Duration limit() {
    return limit;
  }
}
