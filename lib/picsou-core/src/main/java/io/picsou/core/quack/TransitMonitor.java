package io.picsou.core.quack;

import io.picsou.core.gc.SentLog;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.schedule.Schedule;

/**
 * Tells late runs from lost ones (docs/protocol.md, section 6). Connections are reliable, so an
 * overdue run is probably still queued as long as receivers keep getting data. A resend would then
 * only lengthen the queue, and make further runs overdue. Not thread-safe.
 */
public final class TransitMonitor implements LossDetector.Transit {
  /**
   * The slowest line that is waited for, in bytes per second. It bounds the time for which a
   * Byzantine replica can hold up a run by trickling, even if no other traffic exposes it as slow.
   * It is below the lowest bandwidth limit of a sender.
   */
  static final long MIN_BYTES_PER_SECOND = 24_000;

  /** At most this much is assumed to share the line with a run, or this many runs of its size. */
  static final long MAX_SHARING_BYTES = 1 << 20;

  static final int MAX_SHARING_RUNS = 3;

  /** For how long a receiver's report of arriving data confirms those of others. */
  static final long CONFIRM_NANOS = 10_000_000_000L;

  /** With more than this in flight, the line was fast when it was last measured. */
  static final long FAST_LINE_BYTES = 10 << 20;

  private final QuackTracker quacks;
  private final Schedule schedule;
  private final SlowPathDetector slowPaths;
  private final DeadPathDetector deadPaths;

  /** The last arrived entry that has been credited, or -1 before the first acknowledgment. */
  private long creditedUpTo = -1;

  /** The time up to which arrivals account for the wait, at the slowest rate. */
  private long creditedUntilNanos;

  public TransitMonitor(
      QuackTracker quacks,
      Schedule schedule,
      SlowPathDetector slowPaths,
      DeadPathDetector deadPaths) {
    this.quacks = quacks;
    this.schedule = schedule;
    this.slowPaths = slowPaths;
    this.deadPaths = deadPaths;
  }

  /**
   * Credits the runs that have arrived, so that the time that a run spends after them in a queue
   * does not count against it. A trickle of small entries earns only the time that it needs.
   */
  public void onAck(long nowNanos) {
    SentLog log = quacks.log;
    Run oldest = creditedUpTo < 0 ? null : log.run(creditedUpTo + 1);
    if (oldest == null) {
      creditedUntilNanos = nowNanos;
    } else {
      long bytes = Math.max(0, log.bytesBefore(quacks.arrived() + 1) - oldest.bytesBefore());
      long waitedNanos = waitedNanos(oldest.offeredAtNanos(), nowNanos);
      creditedUntilNanos = nowNanos - Math.max(0, waitedNanos - nanosAtSlowestRate(bytes));
    }
    creditedUpTo = quacks.arrived();
  }

  @Override
  public boolean isAbandoned(Run run) {
    return slowPaths.isSlow(schedule.sender(run.stripe(), 0));
  }

  @Override
  public boolean isUnderWay(Run run, int attempt, long sentAtNanos, long nowNanos) {
    int sender = schedule.sender(run.stripe(), attempt);
    int receiver = schedule.receiver(run.stripe(), attempt);
    return !deadPaths.isDead(sender, receiver, nowNanos)
        && isDataArriving(receiver, nowNanos)
        && mayBeQueued(run, sender, receiver, nowNanos)
        && waitedNanos(sentAtNanos, nowNanos) < longestTransferNanos(run)
        && (attempt > 0 || !isOvertakenOnItsPath(run, sender, receiver));
  }

  /** The receiver of an attempt needs no confirmation, because it could withhold the run anyway. */
  private boolean isDataArriving(int receiver, long nowNanos) {
    return quacks.receivers[receiver].isReceiving(nowNanos) || isDataArriving(nowNanos);
  }

  /** Returns whether any receiver reports that data is reaching it. It may be Byzantine. */
  public boolean isDataReported(long nowNanos) {
    return quacks.cluster.stakeOf(id -> quacks.receivers[id].isReceiving(nowNanos)) > 0;
  }

  /**
   * Returns whether data is reaching a receiver now, and has lately reached an honest one. A deep
   * queue serves one connection at a time, so receivers cannot confirm each other at once.
   */
  public boolean isDataArriving(long nowNanos) {
    ReceiverProgress[] receivers = quacks.receivers;
    return isDataReported(nowNanos)
        && quacks.cluster.stakeOf(id -> receivers[id].hasReceivedWithin(CONFIRM_NANOS, nowNanos))
            >= quacks.cluster.honestStake();
  }

  /** On a fast line, only data on the run's own path shows that it may be queued. */
  private boolean mayBeQueued(Run run, int sender, int receiver, long nowNanos) {
    if (quacks.inFlightBytes() > FAST_LINE_BYTES) {
      return quacks.receivers[receiver].paths[sender].active;
    }
    return slowPaths.isActive(sender, nowNanos) || !slowPaths.isLineFreeAfter(run.frame().last());
  }

  private long waitedNanos(long sentAtNanos, long nowNanos) {
    long nanos = nowNanos - sentAtNanos;
    return creditedUpTo < 0 ? nanos : Math.min(nanos, nowNanos - creditedUntilNanos);
  }

  private long longestTransferNanos(Run run) {
    long most = Math.max(MAX_SHARING_BYTES, (long) MAX_SHARING_RUNS * run.frame().sizeBytes());
    long bytes = Math.min(quacks.inFlightBytes(), most);
    return nanosAtSlowestRate(bytes);
  }

  private static long nanosAtSlowestRate(long bytes) {
    return bytes * 1_000_000_000 / MIN_BYTES_PER_SECOND;
  }

  /** A connection keeps the order, so a later run on the same path proves the loss. */
  private boolean isOvertakenOnItsPath(Run run, int sender, int receiver) {
    SentLog log = quacks.log;
    long last = Math.min(log.offered(), quacks.highestConfirmed());
    for (Run later : log.runs(run.frame().last() + 1, last)) {
      if (schedule.sender(later.stripe(), 0) == sender
          && schedule.receiver(later.stripe(), 0) == receiver
          && quacks.hasArrived(later.frame())) {
        return true;
      }
    }
    return false;
  }
}
