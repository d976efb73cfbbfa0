package io.picsou.connect.sink;

import java.time.Duration;

/**
 * Limits how often a retriable failure is thrown to the worker, which logs each one. The first
 * failure is reported immediately, and later ones once per interval. Not thread-safe.
 */
final class FailureThrottle {
  static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private boolean failing;
  private long reportedNanos;

  /** Records a failure, and returns true if it should be reported. */
  boolean shouldReport(long nowNanos) {
    if (failing && nowNanos - reportedNanos < REPORT_INTERVAL.toNanos()) {
      return false;
    }
    failing = true;
    reportedNanos = nowNanos;
    return true;
  }

  /** Records a success, so that the next failure is reported immediately. */
  void reset() {
    failing = false;
  }
}
