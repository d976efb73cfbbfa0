package io.picsou.etcd.replication.apply;

import java.time.Duration;

/**
 * Decides whether a sink lags, so that it may merge several changes of one key into the last one.
 *
 * <p>To write every change, a sink must commit its batch whenever a key repeats. It starts to merge
 * once these extra transactions have taken 250 ms more than three quarters of the elapsed time. A
 * sink that does nothing else gets there after one second. It stops merging about a second after
 * keys have stopped repeating within its batches. The decision needs no timestamps from other
 * hosts, whose clocks may differ.
 *
 * <p>The policy is a leaky bucket. Each extra transaction adds its duration, and each merge adds
 * the time that it saves. The bucket drains at three quarters of the elapsed time. Not thread-safe.
 */
public final class MergePolicy {
  private static final long THRESHOLD_NANOS = Duration.ofMillis(250).toNanos();
  private static final long CAPACITY_NANOS = 4 * THRESHOLD_NANOS;

  private final boolean enabled;
  private long levelNanos;
  private long updatedNanos;
  private long lastTransactionNanos;

  /**
   * @param enabled false if the sink must write every change, however far it lags
   */
  public MergePolicy(boolean enabled, long nowNanos) {
    this.enabled = enabled;
    this.updatedNanos = nowNanos;
  }

  /**
   * Records a transaction of the sink.
   *
   * @param extra whether it was committed early because a key repeated
   */
  public void onTransaction(boolean extra, long startNanos, long endNanos) {
    lastTransactionNanos = endNanos - startNanos;
    if (extra) {
      update(0, startNanos);
      update(lastTransactionNanos, endNanos);
    }
  }

  /**
   * Returns whether to merge an entry that changes a key of the pending batch again, and if so,
   * adds the saved time to the bucket.
   */
  public boolean tryMerge(long nowNanos) {
    update(0, nowNanos);
    if (!enabled || levelNanos < THRESHOLD_NANOS) {
      return false;
    }
    update(lastTransactionNanos, nowNanos);
    return true;
  }

  private void update(long addedNanos, long nowNanos) {
    long drainedNanos = (nowNanos - updatedNanos) / 4 * 3;
    levelNanos = Math.max(0, Math.min(CAPACITY_NANOS, levelNanos + addedNanos - drainedNanos));
    updatedNanos = nowNanos;
  }
}
