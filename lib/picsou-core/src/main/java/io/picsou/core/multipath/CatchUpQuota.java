package io.picsou.core.multipath;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.entry.Frame;
import io.picsou.core.quack.CopyCounter;

/**
 * Limits the old entries that one receiver can obtain from this sender. A Byzantine receiver could
 * otherwise report rollbacks and losses forever. Not thread-safe.
 */
final class CatchUpQuota {

  /** How often a receiver gets the same entries at full speed. */
  static final int MAX_COPIES = 3;

  /** After that, it gets this many bytes per nanosecond: 1 MB/s. */
  static final double THROTTLED_RATE = 1e-3;

  /** How long an unused part of that rate can be saved for a burst. */
  static final long BURST_NANOS = 4_000_000_000L;

  private final boolean mayBeByzantine;
  private final double share;
  private final CopyCounter sent = new CopyCounter();
  private long nextNanos = Long.MIN_VALUE;

  private CatchUpQuota(SenderSetup setup, int receiver, double share) {
    this.mayBeByzantine = setup.mayBeByzantine(receiver);
    this.share = share;
  }

  /** The limits apply to all senders together, so each has a share by its stake. */
  static CatchUpQuota forSending(SenderSetup setup, int receiver) {
    Cluster senders = setup.link().sending();
    double share = (double) senders.stake(setup.self()) / senders.totalStake();
    return new CatchUpQuota(setup, receiver, share);
  }

  /** Every sender reads and hashes all entries, also those that it never has to send. */
  static CatchUpQuota forReading(SenderSetup setup, int receiver) {
    return new CatchUpQuota(setup, receiver, 1);
  }

  void charge(Frame piece, long nowNanos) {
    if (isExceeded()) {
      long costNanos =
          (long)
              Math.min(
                  (double) ResendBackoff.MAX_NANOS, piece.sizeBytes() / (THROTTLED_RATE * share));
      nextNanos = Math.max(nextNanos, nowNanos - BURST_NANOS) + costNanos;
    }
    sent.add(piece.first(), piece.last());
  }

  private boolean isExceeded() {
    return mayBeByzantine && sent.copies() >= MAX_COPIES * share;
  }

  /** Returns whether the next piece must wait. */
  boolean isThrottled(long nowNanos) {
    return isExceeded() && nowNanos < nextNanos;
  }
}
