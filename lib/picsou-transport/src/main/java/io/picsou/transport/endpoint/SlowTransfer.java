package io.picsou.transport.endpoint;

import java.util.concurrent.TimeUnit;

/**
 * Detects that data keeps arriving at receivers, although no batch is complete yet. That lasts for
 * minutes if a network slows down after its batches have grown. Only the driver thread may update
 * it.
 *
 * <p>For a limited time, such a transfer counts as progress for {@code picsou.stall.timeout.ms},
 * {@code --until-idle} and {@code --give-up}.
 */
final class SlowTransfer {
  /** Reports that are further apart belong to different transfers. */
  static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The occasional resends of a stalled link are reported for less than this time. */
  static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Endless resends, or a Byzantine receiver's reports, hide a stall for at most this time. */
  static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(15);

  private long highest = -1;
  private long highestAtNanos;
  private long beganAtNanos;
  private long reportedAtNanos;
  private volatile long activeUntilNanos;

  SlowTransfer(long nowNanos) {
    activeUntilNanos = nowNanos;
  }

  /** Records that data is arriving at a receiver, and the highest entry that it has. */
  void onArriving(long sequence, long nowNanos) {
    if (sequence > highest) {
      highest = sequence;
      highestAtNanos = nowNanos;
      beganAtNanos = nowNanos;
    } else if (nowNanos - reportedAtNanos > GAP_NANOS) {
      beganAtNanos = nowNanos;
    }
    reportedAtNanos = nowNanos;
    if (nowNanos - highestAtNanos < MAX_NANOS && nowNanos - beganAtNanos >= MIN_NANOS) {
      activeUntilNanos = nowNanos + GAP_NANOS;
    }
  }

  /** Any thread may call this. */
  boolean isActive(long nowNanos) {
    return activeUntilNanos - nowNanos > 0;
  }
}
