package io.picsou.core.pace;

/**
 * Tells lies and losses from news that are under way: messages overtake each other, and another
 * replica may well know of something first. But what is claimed and not borne out for a whole
 * patience is wrong. Not thread-safe.
 */
public final class UnconfirmedClaimTimer {
  /** So often it has to be made: the clock may jump. */
  static final int MIN_REPETITIONS = 3;

  private final long timeoutNanos;
  private long pendingClaim = Long.MIN_VALUE;
  private long sinceNanos;
  private int repetitions;

  public UnconfirmedClaimTimer(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Takes in what is claimed now.
   *
   * @param confirmed what may be claimed as far as others are to be believed
   * @return whether earlier claims, too, are still not borne out; true once per patience
   */
  public boolean check(long claim, long confirmed, long nowNanos) {
    if (claim <= confirmed) {
      pendingClaim = Long.MIN_VALUE;
    } else if (pendingClaim <= confirmed) {
      pendingClaim = claim;
      sinceNanos = nowNanos;
      repetitions = 1;
    } else if (++repetitions >= MIN_REPETITIONS && nowNanos - sinceNanos >= timeoutNanos) {
      sinceNanos = nowNanos;
      return true;
    }
    return false;
  }
}
