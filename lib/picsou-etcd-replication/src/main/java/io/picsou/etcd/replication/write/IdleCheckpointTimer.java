package io.picsou.etcd.replication.write;

import java.time.Duration;

/**
 * Decides when to write a checkpoint that has no changes to accompany it.
 *
 * <p>Such a write creates a revision in the target. In two-way replication, that revision comes
 * back as another entry without changes, which would repeat forever. The delay therefore doubles
 * after each of these writes, and is reset by a real change. Times are values of {@link
 * System#nanoTime}. Not thread-safe.
 */
public final class IdleCheckpointTimer {
  private final long initialDelayNanos;
  private final long maxDelayNanos;
  private long delayNanos;
  private long waitingSinceNanos;
  private boolean waiting;

  public IdleCheckpointTimer(Duration initialDelay, Duration maxDelay) {
    this.initialDelayNanos = initialDelay.toNanos();
    this.maxDelayNanos = maxDelay.toNanos();
    this.delayNanos = initialDelayNanos;
  }

  /**
   * Returns whether the checkpoint should be written now. The first call after a write starts the
   * delay.
   */
  public boolean due(long nowNanos) {
    if (!waiting) {
      waiting = true;
      waitingSinceNanos = nowNanos;
    }
    return nowNanos - waitingSinceNanos >= delayNanos;
  }

  /** Records that the checkpoint was written without changes. */
  public void wroteWithoutChanges() {
    waiting = false;
    delayNanos = Math.min(2 * delayNanos, maxDelayNanos);
  }

  /** Records that the checkpoint was written together with changes. */
  public void wroteWithChanges() {
    waiting = false;
    delayNanos = initialDelayNanos;
  }

  /**
   * Ends the current wait and keeps the delay, after a write of metadata such as a heartbeat. Once
   * the delay exceeds their interval, heartbeats cause no further writes.
   */
  public void restart() {
    waiting = false;
  }
}
