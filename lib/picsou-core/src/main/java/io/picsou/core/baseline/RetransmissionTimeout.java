package io.picsou.core.baseline;

/**
 * Estimates a timeout from measured delays as TCP does: the smoothed delay plus four times its
 * variation. The caller must bound the result. Not thread-safe.
 */
final class RetransmissionTimeout {
  private double smoothed;
  private double variation;
  private boolean measured;

  /**
   * @param initialNanos the timeout before anything was measured
   */
  RetransmissionTimeout(long initialNanos) {
    smoothed = initialNanos / 3.0;
    variation = smoothed / 2;
  }

  /** Adds the delay of an entry that was sent only once. */
  void sample(long delayNanos) {
    if (!measured) {
      measured = true;
      smoothed = delayNanos;
      variation = delayNanos / 2.0;
      return;
    }
    variation += (Math.abs(delayNanos - smoothed) - variation) / 4;
    smoothed += (delayNanos - smoothed) / 8;
  }

  long nanos() {
    return (long) (smoothed + 4 * variation);
  }
}
