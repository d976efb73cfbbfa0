package io.picsou.core.quack;

/**
 * When a receiver tells what it has, and whom (docs/protocol.md, section 5): one acknowledgment per
 * interval, going round the others, until each of them knows the newest state. The cost is constant
 * per time, however many others there are; when nothing changes and nothing is missing it is zero.
 *
 * <p>Acknowledgments by bytes instead of time come too rarely, and send windows collapse. Fewer of
 * them in larger clusters limit throughput where every replica has a machine of its own.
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
   * @param targets how many replicas to tell
   * @param refreshNanos the pause between two rounds while something is missing
   */
  public AckPacer(int targets, long intervalNanos, long refreshNanos) {
    this.targets = targets;
    this.intervalNanos = intervalNanos;
    this.refreshNanos = refreshNanos;
    this.pending = targets;
  }

  /** The state has changed: everyone is to hear it. */
  public void changed() {
    pending = targets;
  }

  /** The replica to tell now, or -1. */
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

  /** When {@link #poll} may have an answer again. */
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
