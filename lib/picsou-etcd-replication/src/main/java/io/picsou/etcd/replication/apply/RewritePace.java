package io.picsou.etcd.replication.apply;

import java.time.Duration;

/** Shares a writer's time between old keys and replication. Not thread-safe. */
final class RewritePace {
  /** This is below the time after which another replica of a sink takes over. */
  static final long MAX_SLICE_NANOS = Duration.ofMillis(400).toNanos();

  static final long BURST_NANOS = Duration.ofSeconds(20).toNanos();

  /**
   * Other replicas take over, and a drain ends, only while the checkpoint stands still. A pause
   * after each burst allows that.
   */
  static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long MIN_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();

  private long endedNanos;
  private long dueNanos;
  private long burstNanos;
  private long backoffNanos = MIN_BACKOFF_NANOS;

  RewritePace(long nowNanos) {
    endedNanos = nowNanos;
    dueNanos = nowNanos;
    burstNanos = nowNanos;
  }

  boolean isDue(long nowNanos) {
    return nowNanos - dueNanos >= 0;
  }

  /** Returns when a slice that begins now should end. It is short if replication calls often. */
  long deadline(long nowNanos) {
    return nowNanos + Math.min(MAX_SLICE_NANOS, (nowNanos - endedNanos) / 2);
  }

  /** Leaves replication twice as much time as a slice has taken. */
  void onProgress(long startNanos, long endNanos) {
    if (startNanos - endedNanos >= PAUSE_NANOS) {
      burstNanos = startNanos;
    }
    long pauseNanos = endNanos - burstNanos >= BURST_NANOS ? PAUSE_NANOS : 0;
    endedNanos = endNanos;
    dueNanos = endNanos + Math.max(pauseNanos, 2 * (endNanos - startNanos));
    backoffNanos = MIN_BACKOFF_NANOS;
  }

  void backOff(long nowNanos) {
    dueNanos = nowNanos + backoffNanos;
    backoffNanos = Math.min(MAX_BACKOFF_NANOS, 2 * backoffNanos);
  }
}
