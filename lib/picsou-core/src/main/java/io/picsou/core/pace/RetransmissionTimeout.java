package io.picsou.core.pace;

/**
 * How long entries may take, learnt from how long they took: the smoothed delay plus four times its
 * variation, as TCP computes its retransmission time-out. Not bounded; not thread-safe.
 */
public final class RetransmissionTimeout {
  private double smoothed;
  private double variation;
  private boolean measured;

  /**
   * @param initialNanos the time-out before anything was measured
   */
  public RetransmissionTimeout(long initialNanos) {
    smoothed = initialNanos / 3.0;
    variation = smoothed / 2;
  }

  /** Takes in the delay of an entry that was sent once only. */
  public void sample(long delayNanos) {
    if (!measured) {
      measured = true;
      smoothed = delayNanos;
      variation = delayNanos / 2.0;
      return;
    }
    variation += (Math.abs(delayNanos - smoothed) - variation) / 4;
    smoothed += (delayNanos - smoothed) / 8;
  }

  public boolean isMeasured() {
    return measured;
  }

  /** Loses half of its patience. */
  public void halve() {
    smoothed /= 2;
    variation /= 2;
  }

  public long nanos() {
    return (long) (smoothed + 4 * variation);
  }
}
