package io.picsou.core.quack;

import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.quack.ReceiverProgress.Path;
import io.picsou.core.schedule.Schedule;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Detects dead paths from a sender to a receiver, such as all paths of a crashed replica, so that
 * senders need not wait for attempts on them (docs/protocol.md, section 6, "Dead paths").
 *
 * <p>Receivers report which senders they have heard from. A sender's absence from a report counts
 * only once its stripes should have reached that receiver. The arrival of an entry does not prove
 * that its first path works, because another sender may have resent it. A stripe that needed no
 * resend does not count if its sender was heard elsewhere, because the sender may have chosen
 * another receiver. Not thread-safe.
 */
public final class DeadPathDetector {
  /** A path is dead only after this many of its stripes have arrived by other paths. */
  static final int MIN_UNHEARD_STRIPES = 2;

  /** This much time must also have passed since the first of those stripes arrived. */
  static final long TIMEOUT_NANOS = 200_000_000;

  /** The timeout grows up to this limit on slow networks, where live paths repeatedly look dead. */
  static final long MAX_TIMEOUT_NANOS = 64 * TIMEOUT_NANOS;

  /** A sender tries its own dead path with this much data, or one larger entry, at a time. */
  static final int TRIAL_BYTES = 8 << 10;

  /** The pause after a trial of that size. It is proportional to the size, up to the maximum. */
  static final long TRIAL_INTERVAL_NANOS = 1_000_000_000;

  static final long MAX_TRIAL_INTERVAL_NANOS = 30 * TRIAL_INTERVAL_NANOS;

  private final Schedule schedule;
  private final QuackTracker quacks;
  private final ReceiverProgress[] receivers;
  private final IntPredicate slowSenders;
  private final LongPredicate resent;
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);

  /** Stripes up to this sequence number have arrived and have been counted. */
  private long countedUpTo;

  /**
   * @param slowSenders the senders that count as dead because they are slow
   * @param resent whether an entry that has just arrived needed a later attempt
   */
  public DeadPathDetector(
      Schedule schedule, QuackTracker quacks, IntPredicate slowSenders, LongPredicate resent) {
    this.slowSenders = slowSenders;
    this.resent = resent;
    this.schedule = schedule;
    this.quacks = quacks;
    this.receivers = quacks.receivers;
    this.countedUpTo = quacks.arrived();
  }

  /**
   * Returns the first attempt at or after {@code from} whose path is not dead, or {@code from} if
   * there is none within the first round. After a full round of attempts dead paths are tried
   * again, because the link could otherwise stall forever.
   *
   * <p>It is always the next live sender that takes over from a dead one. If that role rotated,
   * each sender would have to detect the losses separately, and some paths would stay unknown for
   * thousands of stripes.
   */
  public int firstAlive(long stripe, int from, long nowNanos) {
    for (int attempt = from; attempt < receivers[0].paths.length + receivers.length; attempt++) {
      if (!isDead(schedule.sender(stripe, attempt), schedule.receiver(stripe, attempt), nowNanos)) {
        return attempt;
      }
    }
    return from;
  }

  /**
   * Returns the part of a first attempt that this sender sends although its path is dead, or null.
   * It reveals whether the path has recovered. If a slow path got more, its queue would never
   * drain.
   */
  public Frame trial(int receiver, Frame attempt, long nowNanos) {
    ReceiverProgress progress = receivers[receiver];
    if (progress.isSilent(nowNanos)) {
      // The receiver may be restarting, and needs no repair if the entries are waiting for it.
      return attempt;
    }
    if (progress.tried && nowNanos - progress.nextTrialNanos < 0) {
      return null;
    }
    Frame part = Frames.parts(attempt, TRIAL_BYTES).get(0);
    long intervalNanos = TRIAL_INTERVAL_NANOS * part.sizeBytes() / TRIAL_BYTES;
    progress.tried = true;
    progress.nextTrialNanos = nowNanos + Math.min(MAX_TRIAL_INTERVAL_NANOS, intervalNanos);
    return part;
  }

  /** Returns whether a path is dead, or its sender is too slow to wait for. */
  boolean isDead(int sender, int receiver, long nowNanos) {
    return receivers[receiver].isSilent(nowNanos)
        || slowSenders.test(sender)
        || (!receivers[receiver].paths[sender].active && isDead(sender));
  }

  /**
   * Returns whether receivers with a stake of r + 1 consider a sender dead. If fewer were enough, a
   * Byzantine receiver could cause resends.
   */
  private boolean isDead(int sender) {
    return quacks.cluster.stakeOf(id -> receivers[id].paths[sender].dead)
        >= quacks.cluster.honestStake();
  }

  /**
   * Counts newly arrived stripes against their first paths, if the receiver has not heard from the
   * sender.
   */
  void countUnheardStripes(long nowNanos) {
    for (Run run : quacks.log.runs(countedUpTo + 1, quacks.arrived())) {
      int sender = schedule.sender(run.stripe(), 0);
      Path path = receivers[schedule.receiver(run.stripe(), 0)].paths[sender];
      long last = run.frame().last();
      if (last <= quacks.arrived()
          && !path.active
          && last > path.deadUpTo
          && (slowSenders.test(sender)
              || resent.test(last)
              || !wasActiveSince(sender, run.offeredAtNanos()))) {
        if (path.unheardStripes == 0) {
          path.sinceNanos = nowNanos;
        }
        path.unheardStripes++;
      }
    }
    countedUpTo = Math.max(countedUpTo, quacks.arrived());
  }

  private boolean wasActiveSince(int sender, long sinceNanos) {
    for (ReceiverProgress receiver : receivers) {
      Path path = receiver.paths[sender];
      if (path.everActive && path.activeAtNanos - sinceNanos >= 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Handles a receiver's report of the senders that it has heard from. Only such a report proves
   * that a path works. A Byzantine receiver can make its own dead paths look alive, and senders
   * then wait for normal loss detection on them.
   *
   * @param activeSenders one bit per sender
   */
  public void onActivityReport(int receiver, long[] activeSenders, long nowNanos) {
    timeout.decay(nowNanos);
    boolean anyActive = false;
    for (int sender = 0; sender < receivers[receiver].paths.length; sender++) {
      Path path = receivers[receiver].paths[sender];
      int word = sender / Long.SIZE;
      path.active = word < activeSenders.length && (activeSenders[word] >> sender & 1) != 0;
      if (path.active) {
        anyActive = true;
        path.everActive = true;
        path.activeAtNanos = nowNanos;
        path.unheardStripes = 0;
        boolean wasDead = path.dead && isDead(sender);
        if (path.dead) {
          path.deadUpTo = quacks.log.offered();
        }
        path.dead = false;
        if (wasDead && !isDead(sender)) {
          // The sender was only late.
          timeout.onSpurious(nowNanos);
        }
      } else if (path.unheardStripes >= MIN_UNHEARD_STRIPES
          && nowNanos - path.sinceNanos >= timeout.nanos()) {
        path.dead = true;
      }
    }
    receivers[receiver].setReceiving(anyActive, nowNanos);
    countUnheardStripes(nowNanos);
  }
}
