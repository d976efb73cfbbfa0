package io.picsou.core.pace;

/**
 * Tracks how long one peer's outgoing queue has been congested, to decide whether the producer of
 * entries should pause for it (docs/protocol.md, section 7). A dead or stuck peer causes one pause
 * only. A slow peer can cause another pause each time it has made progress. Not thread-safe.
 */
public final class CongestionTimer {
  /** How long the producer pauses for a congested peer. */
  public static final long MAX_PAUSE_NANOS = 1_000_000_000;

  /**
   * A peer must drain the queue's capacity divided by this number before it can cause another
   * pause. A Byzantine peer that holds up the link must therefore accept that much in every {@link
   * #MAX_PAUSE_NANOS}.
   */
  public static final int STEPS = 16;

  /** A peer is persistently slow once its pauses exceed their share of the time by this much. */
  static final long MAX_EXCESS_NANOS = 2 * MAX_PAUSE_NANOS;

  /** That share is the time without congestion, divided by this number. */
  static final int PAUSE_SHARE_DIVISOR = 8;

  private static final long NEVER = Long.MIN_VALUE;

  private final long capacityBytes;
  private long sinceNanos = NEVER;
  private long drainedSinceBytes;
  private long excessNanos;
  private long observedAtNanos = NEVER;
  private boolean wasCongested;

  /**
   * @param capacityBytes the capacity of the peer's queue
   */
  public CongestionTimer(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /**
   * Records the state of the queue. Call this regularly while {@link #lasts} is true.
   *
   * @param congested whether the queue is congested now
   * @param drainedBytes how many bytes have left the queue since the last call
   */
  public void observe(boolean congested, long drainedBytes, long nowNanos) {
    if (wasCongested) {
      excessNanos +=
          Math.max(0, Math.min(nowNanos, sinceNanos + MAX_PAUSE_NANOS) - observedAtNanos);
    } else if (observedAtNanos != NEVER) {
      excessNanos -= (nowNanos - observedAtNanos) / PAUSE_SHARE_DIVISOR;
    }
    excessNanos = Math.max(0, Math.min(MAX_EXCESS_NANOS + MAX_PAUSE_NANOS, excessNanos));
    observedAtNanos = nowNanos;
    wasCongested = congested;
    drainedSinceBytes += drainedBytes;
    if (congested && sinceNanos == NEVER) {
      sinceNanos = nowNanos;
      drainedSinceBytes = 0;
    } else if (!congested && drainedSinceBytes >= capacityBytes / STEPS) {
      sinceNanos = NEVER;
    }
  }

  /** Returns whether further pauses would let this peer set the pace of the link. */
  public boolean isPersistent() {
    return excessNanos > MAX_EXCESS_NANOS;
  }

  /** Returns whether the peer became congested and has not recovered since. */
  public boolean lasts() {
    return sinceNanos != NEVER;
  }

  /** Returns when the congestion began. It is valid only while {@link #lasts} is true. */
  public long sinceNanos() {
    return sinceNanos;
  }

  /**
   * Returns whether to pause: the queue is congested, and the congestion began less than {@link
   * #MAX_PAUSE_NANOS} ago.
   *
   * @param congested whether the queue is congested now
   */
  public boolean isWorthAPause(boolean congested, long nowNanos) {
    return congested && (sinceNanos == NEVER || nowNanos - sinceNanos < MAX_PAUSE_NANOS);
  }

  /** Returns when the current pause times out, or {@link Long#MAX_VALUE} if there is none. */
  public long deadlineNanos(boolean congested, long nowNanos) {
    boolean ends = sinceNanos != NEVER && isWorthAPause(congested, nowNanos);
    return ends ? sinceNanos + MAX_PAUSE_NANOS : Long.MAX_VALUE;
  }
}
