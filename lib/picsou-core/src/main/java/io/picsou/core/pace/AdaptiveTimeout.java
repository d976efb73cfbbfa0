package io.picsou.core.pace;

/**
 * A timeout that doubles whenever it triggers a spurious repair, and halves after a long time
 * without one. Machines or networks with long pauses therefore soon stop causing needless work,
 * while losses are still repaired quickly elsewhere. Examples are the delays before a receiver
 * requests an entry or its digest. Not thread-safe.
 */
public final class AdaptiveTimeout {
  /** The timeout halves after this many multiples of itself without a spurious repair. */
  static final int DECAY_PERIODS = 256;

  private final long minNanos;
  private final long maxNanos;
  private long nanos;
  private long raisedAtNanos;
  private long quietSinceNanos;
  private boolean raised;

  /**
   * @param minNanos the initial and minimum timeout
   * @param maxNanos the maximum timeout
   */
  public AdaptiveTimeout(long minNanos, long maxNanos) {
    this.minNanos = minNanos;
    this.maxNanos = maxNanos;
    this.nanos = minNanos;
  }

  /** Returns the current timeout. */
  public long nanos() {
    return nanos;
  }

  /**
   * Records a repair of entries that were only late. The timeout doubles at most once per period of
   * its own length, because such reports come in bursts.
   */
  public void onSpurious(long nowNanos) {
    quietSinceNanos = nowNanos;
    if (!raised || nowNanos - raisedAtNanos >= nanos) {
      raised = true;
      raisedAtNanos = nowNanos;
      nanos = Math.min(maxNanos, 2 * nanos);
    }
  }

  /** Halves the timeout if there has been no spurious repair for long enough. */
  public void decay(long nowNanos) {
    if (nanos > minNanos && nowNanos - quietSinceNanos >= DECAY_PERIODS * nanos) {
      quietSinceNanos = nowNanos;
      nanos = Math.max(minNanos, nanos / 2);
    }
  }
}
