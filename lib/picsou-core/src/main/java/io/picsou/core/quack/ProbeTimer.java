package io.picsou.core.quack;

/**
 * Decides when a sender probes the receivers for acknowledgments (docs/protocol.md, sections 5 and
 * 6). While entries are not QUACKed, it probes after a timeout without progress, with exponential
 * backoff. On an idle link it probes only as a slow heartbeat.
 */
public final class ProbeTimer {
  private final long maxPauseNanos;
  private long nextNanos;
  private long pauseNanos;
  private boolean idle = true;
  private boolean armed;
  private boolean probed;

  public ProbeTimer(long maxPauseNanos) {
    this.maxPauseNanos = maxPauseNanos;
  }

  /** Starts the timeout, unless it is already running. */
  public void onOffered(long nowNanos, long timeoutNanos) {
    if (idle) {
      idle = false;
      schedule(timeoutNanos, nowNanos);
    }
  }

  /**
   * Restarts the timeout after progress, or returns to the heartbeat if nothing is left to
   * acknowledge.
   */
  public void onProgress(long nowNanos, long timeoutNanos, boolean nowIdle) {
    idle = nowIdle;
    schedule(idle ? maxPauseNanos : timeoutNanos, nowNanos);
  }

  /**
   * Returns whether to probe now. The first call starts the heartbeat, because receivers may have
   * lost entries that were QUACKed before this sender started.
   */
  public boolean isDue(long nowNanos) {
    if (!armed) {
      schedule(maxPauseNanos, nowNanos);
    }
    return nowNanos - nextNanos >= 0;
  }

  /** Probes follow after 1, 2, 4 and more timeouts, which is when losses can be declared. */
  public void onSent(long nowNanos) {
    schedule(probed ? 2 * pauseNanos : pauseNanos, nowNanos);
    probed = true;
  }

  public long nextNanos() {
    return armed ? nextNanos : Long.MAX_VALUE;
  }

  private void schedule(long nanos, long nowNanos) {
    armed = true;
    probed = false;
    pauseNanos = Math.min(maxPauseNanos, nanos);
    nextNanos = nowNanos + pauseNanos;
  }
}
