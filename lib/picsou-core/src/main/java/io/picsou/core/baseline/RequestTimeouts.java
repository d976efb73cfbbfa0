package io.picsou.core.baseline;

import io.picsou.core.protocol.LinkOptions;

/**
 * The timeouts of an OTU receiver. They follow the longest recent wait for the next entry, which is
 * a request's round-trip time or a pause in a sender's stream. An average would be too short,
 * because many frames arrive together in one batch. No timeout exceeds the maximum reordering
 * window, whatever the leader does. Not thread-safe.
 *
 * <p>A leader that keeps sending is not replaced, however slow it is.
 */
final class RequestTimeouts {
  /**
   * Time in which the link may have been idle counts as at most this many minimum windows. The same
   * wait is assumed before the first measurement.
   */
  private static final int IDLE_FACTOR = 10;

  private final long minNanos;
  private final long maxNanos;
  private long longestWaitNanos;
  private long updatedAtNanos;
  private boolean measured;

  RequestTimeouts(LinkOptions options) {
    this.minNanos = options.minReorderWindow().toNanos();
    this.maxNanos = options.maxReorderWindow().toNanos();
    this.longestWaitNanos = IDLE_FACTOR * minNanos;
  }

  /**
   * Records a wait that has just ended. Earlier ones count half after each maximum window.
   *
   * @param idleNanos the part of it before the receiver knew that entries were missing
   */
  void sample(long waitNanos, long idleNanos, long nowNanos) {
    long counted =
        Math.min(maxNanos, waitNanos - idleNanos + Math.min(idleNanos, IDLE_FACTOR * minNanos));
    if (!measured) {
      measured = true;
      longestWaitNanos = 0;
    }
    if (counted >= longestWaitNanos || nowNanos - updatedAtNanos >= maxNanos) {
      longestWaitNanos = Math.max(counted, longestWaitNanos / 2);
      updatedAtNanos = nowNanos;
    }
  }

  /** Returns the time without progress after which missing entries are requested. */
  long requestDelayNanos() {
    return Math.min(maxNanos, Math.max(minNanos, 2 * longestWaitNanos));
  }

  /** Returns the time after which a request is retried, and a silent leader is replaced. */
  long timeoutNanos() {
    return Math.min(maxNanos, StreamTimeouts.TIMEOUT_FACTOR * Math.max(minNanos, longestWaitNanos));
  }
}
