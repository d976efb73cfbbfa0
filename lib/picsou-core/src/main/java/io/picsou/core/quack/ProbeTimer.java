package io.picsou.core.quack;

/**
 * When a sender asks the receivers for acknowledgments (docs/protocol.md, sections 5 and 6): after
 * a time-out without progress while something is unQUACKed, then ever more rarely; on an idle link
 * only as a slow heartbeat.
 */
public final class ProbeTimer {
  private final long maxPauseNanos;
  private long nextNanos;
  private long pauseNanos;
  private boolean idle = true;
  private boolean armed;

  public ProbeTimer(long maxPauseNanos) {
    this.maxPauseNanos = maxPauseNanos;
  }

  /** Something was offered. */
  public void onOffered(long nowNanos, long timeoutNanos) {
    if (idle) {
      idle = false;
      schedule(timeoutNanos, nowNanos);
    }
  }

  /** Acknowledgments have made progress; idle if nothing is left to acknowledge. */
  public void onProgress(long nowNanos, long timeoutNanos, boolean nowIdle) {
    idle = nowIdle;
    schedule(idle ? maxPauseNanos : timeoutNanos, nowNanos);
  }

  /** The first call starts the heartbeat: receivers may have lost what was QUACKed before. */
  public boolean isDue(long nowNanos) {
    if (!armed) {
      schedule(maxPauseNanos, nowNanos);
    }
    return nowNanos - nextNanos >= 0;
  }

  /** Probes went out; the next pause is twice as long. */
  public void onSent(long nowNanos) {
    schedule(2 * pauseNanos, nowNanos);
  }

  public long nextNanos() {
    return armed ? nextNanos : Long.MAX_VALUE;
  }

  private void schedule(long nanos, long nowNanos) {
    armed = true;
    pauseNanos = Math.min(maxPauseNanos, nanos);
    nextNanos = nowNanos + pauseNanos;
  }
}
