package io.picsou.rsm.etcd;

import java.time.Duration;

/**
 * When a mark that has no changes to go along with is worth a transaction of its own. Such a write
 * makes a revision of the target, and where two clusters feed each other it comes back as one more
 * revision that changes nothing. So the pause before each of these writes is twice the last one,
 * until something is changed. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
public final class IdlePace {
  private final long firstNanos;
  private final long longestNanos;
  private long pauseNanos;
  private long sinceNanos;
  private boolean waiting;

  public IdlePace(Duration first, Duration longest) {
    this.firstNanos = first.toNanos();
    this.longestNanos = longest.toNanos();
    this.pauseNanos = firstNanos;
  }

  /** Something waits that changes nothing. Whether it has waited for long enough. */
  public boolean due(long nowNanos) {
    if (!waiting) {
      waiting = true;
      sinceNanos = nowNanos;
    }
    return nowNanos - sinceNanos >= pauseNanos;
  }

  /** The mark was written by itself. */
  public void wroteAlone() {
    waiting = false;
    pauseNanos = Math.min(2 * pauseNanos, longestNanos);
  }

  /** The mark was written with changes. */
  public void wroteChange() {
    waiting = false;
    pauseNanos = firstNanos;
  }
}
