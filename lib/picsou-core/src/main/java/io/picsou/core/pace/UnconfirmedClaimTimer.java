package io.picsou.core.pace;

/**
 * Tells lies and losses from news that are under way: messages overtake each other, and another
 * replica may well know of something first. But what is claimed and not borne out for a whole
 * patience is wrong. Not thread-safe.
 */
public final class UnconfirmedClaimTimer {
  /** So often it has to be made: the clock may jump. */
  static final int TIMES = 3;

  private final long patienceNanos;
  private long claimed = Long.MIN_VALUE;
  private long sinceNanos;
  private int times;

  public UnconfirmedClaimTimer(long patienceNanos) {
    this.patienceNanos = patienceNanos;
  }

  /**
   * Takes in what is claimed now.
   *
   * @param borneOut what may be claimed as far as others are to be believed
   * @return whether earlier claims, too, are still not borne out; true once per patience
   */
  public boolean check(long claim, long borneOut, long nowNanos) {
    if (claim <= borneOut) {
      claimed = Long.MIN_VALUE;
    } else if (claimed <= borneOut) {
      claimed = claim;
      sinceNanos = nowNanos;
      times = 1;
    } else if (++times >= TIMES && nowNanos - sinceNanos >= patienceNanos) {
      sinceNanos = nowNanos;
      return true;
    }
    return false;
  }
}
