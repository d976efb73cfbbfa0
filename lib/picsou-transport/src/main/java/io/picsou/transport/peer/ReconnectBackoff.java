package io.picsou.transport.peer;

import java.time.Duration;

/** The exponential backoff between the rounds of a {@link Dialer}. Not thread-safe. */
final class ReconnectBackoff {

  /**
   * How many rounds share one backoff if they reach other receivers. A load balancer that picks a
   * backend at random may need several attempts, although nothing has failed.
   */
  private static final int MISDIRECTED_ROUNDS = 6;

  /** The first rounds have a lower limit, so that a restarted worker is found soon. */
  private static final int EARLY_ROUNDS = 100;

  /** That limit is the maximum divided by this number. */
  private static final int EARLY_DIVISOR = 10;

  private final long minNanos;
  private final long maxNanos;
  private long failures;

  ReconnectBackoff(Duration min, Duration max) {
    this.minNanos = min.toNanos();
    this.maxNanos = max.toNanos();
  }

  /**
   * Counts a failed round, and returns the backoff after it, without jitter.
   *
   * @param refused whether the peer has refused the handshake
   * @param misdirected whether another receiver has answered
   */
  long nextNanos(boolean refused, boolean misdirected) {
    long limit = failures < EARLY_ROUNDS ? Math.max(minNanos, maxNanos / EARLY_DIVISOR) : maxNanos;
    long doublings = misdirected ? failures / MISDIRECTED_ROUNDS : failures;
    failures++;
    long backoff = minNanos << Math.min(doublings, 16);
    return refused || backoff <= 0 ? maxNanos : Math.min(backoff, limit);
  }

  void reset() {
    failures = 0;
  }
}
