package io.picsou.core.multipath;

/**
 * The time for which a path or a sender is avoided after a loss. It grows exponentially while
 * losses recur (RFC 6298, section 5.5), so that new trials cost a small share of the time.
 */
final class ResendBackoff {
  static final long MIN_NANOS = 4_000_000_000L;
  static final long MAX_NANOS = 32_000_000_000L;
  static final int GROWTH = 4;

  private long lengthNanos;
  private long endNanos;

  /** Starts the next period, unless one is running. */
  void start(long nowNanos) {
    if (!isRunning(nowNanos)) {
      boolean recurs = lengthNanos > 0 && nowNanos - endNanos < MAX_NANOS;
      lengthNanos = recurs ? Math.min(MAX_NANOS, GROWTH * lengthNanos) : MIN_NANOS;
      endNanos = nowNanos + lengthNanos;
    }
  }

  boolean isRunning(long nowNanos) {
    return lengthNanos > 0 && nowNanos - endNanos < 0;
  }
}
