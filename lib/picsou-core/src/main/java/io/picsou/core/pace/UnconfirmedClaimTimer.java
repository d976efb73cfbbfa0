package io.picsou.core.pace;

/**
 * Treats a replica's claim as false if it stays unconfirmed past a timeout. The delay is needed
 * because messages are reordered, and another replica may simply learn of something first. Not
 * thread-safe.
 */
public final class UnconfirmedClaimTimer {
  /**
   * The claim must also be made this many times, so that a clock jump alone cannot trigger the
   * timer.
   */
  static final int MIN_REPETITIONS = 3;

  private final long timeoutNanos;
  private long pendingClaim = Long.MIN_VALUE;
  private long sinceNanos;
  private int repetitions;

  public UnconfirmedClaimTimer(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Records a claim.
   *
   * @param confirmed the highest value that other sources confirm
   * @return whether an earlier claim has stayed unconfirmed past the timeout; true at most once per
   *     timeout
   */
  public boolean check(long claim, long confirmed, long nowNanos) {
    if (claim <= confirmed) {
      pendingClaim = Long.MIN_VALUE;
    } else if (pendingClaim <= confirmed) {
      pendingClaim = claim;
      sinceNanos = nowNanos;
      repetitions = 1;
    } else {
      repetitions++;
      if (repetitions >= MIN_REPETITIONS && nowNanos - sinceNanos >= timeoutNanos) {
        sinceNanos = nowNanos;
        return true;
      }
    }
    return false;
  }
}
