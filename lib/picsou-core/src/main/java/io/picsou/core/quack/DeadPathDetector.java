package io.picsou.core.quack;

import io.picsou.core.gc.SentLog.Run;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.quack.ReceiverProgress.Path;
import io.picsou.core.schedule.Schedule;

/**
 * Which paths from a sender to a receiver lead nowhere, as all paths of a dead replica do
 * (docs/protocol.md, section 6, "Dead paths"). To wait for what is due on such a path is in vain.
 * Receivers tell which senders they hear; what they do not tell counts once they should have. An
 * arrival does not prove that the first path works, because another sender may have brought the
 * entry. Not thread-safe.
 */
public final class DeadPathDetector {
  /** So many turns have to have arrived without being heard. */
  static final int MIN_UNHEARD_STRIPES = 2;

  /**
   * And so much time to have passed, with what {@link io.picsou.core.pace.SenderActivityTracker}
   * remembers.
   */
  static final long TIMEOUT_NANOS = 200_000_000;

  /** Where all that is heard is late, living paths look dead again and again; up to so late. */
  static final long MAX_TIMEOUT_NANOS = 64 * TIMEOUT_NANOS;

  private final Schedule schedule;
  private final QuackTracker quacks;
  private final ReceiverProgress[] receivers;
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);

  /** Everything up to here has arrived, and was looked at. */
  private long countedUpTo;

  public DeadPathDetector(Schedule schedule, QuackTracker quacks) {
    this.schedule = schedule;
    this.quacks = quacks;
    this.receivers = quacks.receivers;
    this.countedUpTo = quacks.arrived();
  }

  /**
   * The first attempt of a turn from one on that is not due on a dead path; that one if all are.
   * After a round of attempts dead paths are tried again, or the link can stall for ever.
   *
   * <p>The next living sender always stands in for a dead one. If stand-ins took turns, each would
   * have to learn the losses alone, and some paths would stay unknown for thousands of turns.
   */
  public int firstAlive(long stripe, int from, long nowNanos) {
    for (int attempt = from; attempt < receivers[0].paths.length + receivers.length; attempt++) {
      if (!isDead(schedule.sender(stripe, attempt), schedule.receiver(stripe, attempt), nowNanos)) {
        return attempt;
      }
    }
    return from;
  }

  private boolean isDead(int sender, int receiver, long nowNanos) {
    return receivers[receiver].isSilent(nowNanos)
        || (!receivers[receiver].paths[sender].heard && isDead(sender));
  }

  /**
   * Whether receivers with an honest one among them do not hear a sender. If one receiver alone
   * were believed where r > 0, a liar could cause resends.
   */
  private boolean isDead(int sender) {
    return quacks.cluster.stakeOf(id -> receivers[id].paths[sender].dead)
        >= quacks.cluster.honestStake();
  }

  /** Turns have arrived since the last time, so their senders should have been heard. */
  void countUnheardStripes(long nowNanos) {
    for (Run run : quacks.log.runs(countedUpTo + 1, quacks.arrived())) {
      Path path =
          receivers[schedule.receiver(run.stripe(), 0)].paths[schedule.sender(run.stripe(), 0)];
      if (run.frame().last() <= quacks.arrived() && !path.heard && path.unheardStripes++ == 0) {
        path.sinceNanos = nowNanos;
      }
    }
    countedUpTo = Math.max(countedUpTo, quacks.arrived());
  }

  /**
   * A receiver tells which senders it hears. Only that proves that a path works: what has arrived
   * may have come by another attempt. What a liar tells of paths to itself makes others wait for
   * what is lost on these.
   *
   * @param heard one bit for each sender
   */
  public void onActivityReport(int receiver, long[] heard, long nowNanos) {
    timeout.decay(nowNanos);
    for (int sender = 0; sender < receivers[receiver].paths.length; sender++) {
      Path path = receivers[receiver].paths[sender];
      int word = sender / Long.SIZE;
      path.heard = word < heard.length && (heard[word] >> sender & 1) != 0;
      if (path.heard) {
        path.unheardStripes = 0;
        boolean wasDead = path.dead && isDead(sender);
        path.dead = false;
        if (wasDead && !isDead(sender)) {
          timeout.onSpurious(nowNanos); // it was late
        }
      } else if (path.unheardStripes >= MIN_UNHEARD_STRIPES
          && nowNanos - path.sinceNanos >= timeout.nanos()) {
        path.dead = true;
      }
    }
    countUnheardStripes(nowNanos);
  }
}
