package io.picsou.core.quack;

/**
 * Decides when a receiver sends an acknowledgment, and to which replica (docs/protocol.md, section
 * 5). It sends one per interval, to the targets in rotation, until each knows the latest state. The
 * rate does not depend on the number of targets, and is zero while nothing changes and nothing is
 * missing.
 *
 * <p>Pacing by bytes instead of time makes acknowledgments so rare that send windows collapse. A
 * lower rate in larger clusters limits throughput if each replica has its own machine.
 */
public final class AckPacer {
  private final int targets;
  private final long refreshNanos;
  private final long intervalNanos;
  private int next;
  private int pending;
  private long nextNanos;
  private boolean started;

  /**
   * @param targets the number of replicas that get acknowledgments
   * @param refreshNanos the pause between two rounds while an entry is missing
   */
  public AckPacer(int targets, long intervalNanos, long refreshNanos) {
    this.targets = targets;
    this.intervalNanos = intervalNanos;
    this.refreshNanos = refreshNanos;
    this.pending = targets;
  }

  /** Starts a new round, because the receiver's state has changed. */
  public void changed() {
    pending = targets;
  }

  /** Returns the index of the target to acknowledge to now, or -1. */
  public int poll(long nowNanos, boolean missing) {
    if (!started) {
      started = true;
      nextNanos = nowNanos;
    }
    if (targets == 0 || nowNanos - nextNanos < 0) {
      return -1;
    }
    if (pending == 0) {
      if (!missing || nowNanos - nextNanos < refreshNanos) {
        return -1;
      }
      pending = targets;
    }
    pending--;
    nextNanos = nowNanos + intervalNanos;
    next = (next + 1) % targets;
    return next;
  }

  /** Returns when {@link #poll} is due next. */
  public long deadlineNanos(long nowNanos, boolean missing) {
    if (targets == 0 || (pending == 0 && !missing)) {
      return Long.MAX_VALUE;
    }
    if (!started) {
      return nowNanos;
    }
    return pending > 0 ? nextNanos : nextNanos + refreshNanos;
  }
}
