package io.picsou.core.multipath;

/**
 * Limits the rate of new entries while one receiver catches up after a short outage
 * (docs/protocol.md, section 7). On a saturated link, that receiver would otherwise never gain on
 * the quorum. A sender without a backlog gives no priority, because its quorum is current. The
 * limit advances with time alone, so the receiver cannot stop the quorum. Not thread-safe.
 *
 * <p>All rates are relative to the <i>normal rate</i>: the entries that have crossed since the
 * receiver was last up to date, divided by that time.
 *
 * <p>A receiver gets priority only while all of these conditions hold:
 *
 * <ul>
 *   <li>It was disconnected, and lacks at most two minutes of entries. This excludes a long outage,
 *       and the loss of a long log.
 *   <li>While it was connected, it did not lag for more than 5 s. This excludes a slow receiver.
 *   <li>Its stake is above r, so it is not Byzantine.
 *   <li>In a trial of 3 s, it has received entries, but its lag has shrunk at less than a quarter
 *       of the normal rate. For most of the trial, the sender has had a backlog.
 *   <li>With priority, its lag does shrink at that rate, with a tolerance of 16 s.
 *   <li>Its last priority has been over for ten times as long as it lasted. This excludes a crash
 *       loop.
 * </ul>
 *
 * <p>Each sender decides on its own, but never holds back entries that another sender has passed.
 * The catch-up thus takes longer if one sender is ahead, and has no priority if any running sender
 * gives none.
 */
final class CatchUpPriority {
  /** A receiver that lacks more than this much of the normal rate gets no priority. */
  static final long MAX_LAG_NANOS = 120_000_000_000L;

  /** A catch-up gets priority if it has gained too little without it in a period of this length. */
  static final long TRIAL_NANOS = 3_000_000_000L;

  /** A receiver that lags for longer than this while it is connected is slow. */
  static final long SLOW_NANOS = 5_000_000_000L;

  /** The share of the normal rate that new entries keep. */
  static final double NEW_SHARE = 0.25;

  /** The share of the normal rate by which the receiver must gain on the quorum. */
  static final double MIN_GAIN = 0.25;

  /** The receiver may fall this far behind that schedule before it loses its priority. */
  static final long GRACE_NANOS = 16_000_000_000L;

  /** The limits of two senders can be this much time apart, because each decides on its own. */
  static final long SKEW_NANOS = 2_000_000_000L;

  /** After a priority, the receiver gets none for this many times as long, as in a crash loop. */
  static final int COOLDOWN_FACTOR = 10;

  private enum State {
    /** The receiver has no claim to priority. */
    NONE,
    /** It was disconnected, and no catch-up has started since. */
    DISCONNECTED,
    /** Its catch-up runs with the spare capacity. */
    TRIAL,
    /** New entries are limited. */
    GRANTED
  }

  /** The number of entries that the cluster and the receiver had at one time. */
  private record Sample(long highest, long received, long nanos) {
    long lag() {
      return highest - received;
    }

    double rateSince(Sample earlier) {
      return (double) (highest - earlier.highest) / Math.max(1, nanos - earlier.nanos);
    }
  }

  private State state = State.NONE;

  /** When the receiver was last up to date, or null if it never was, or is slow. */
  private Sample upToDate;

  /** The start of the current trial or priority. */
  private Sample start;

  /** The normal rate in entries per nanosecond. */
  private double rate;

  /** For how much of the current trial the sender has had a backlog. */
  private long backlogNanos;

  private long updatedAtNanos;
  private long cooldownEndNanos = Long.MIN_VALUE;

  /** Records that the receiver lacks no overdue entry. */
  void onUpToDate(long highest, long nowNanos) {
    end(nowNanos);
    upToDate = new Sample(highest, highest, nowNanos);
  }

  /** Records that the receiver lacks an overdue entry. Only an outage excuses that. */
  void onLagging(long nowNanos) {
    if (state == State.NONE && upToDate != null && nowNanos - upToDate.nanos() > SLOW_NANOS) {
      upToDate = null;
    }
  }

  void onDisconnected(long nowNanos) {
    end(nowNanos);
    state = upToDate == null ? State.NONE : State.DISCONNECTED;
  }

  /**
   * Records the progress of a running catch-up. Call this regularly, even while it stalls.
   *
   * @param highest the highest entry that has reached the receiving cluster, ignoring gaps
   * @param received how many entries the receiver has, in any order
   * @param backlog whether new entries are waiting for room at this sender
   */
  void update(long highest, long received, boolean backlog, long nowNanos) {
    backlogNanos += backlog ? nowNanos - updatedAtNanos : 0;
    updatedAtNanos = nowNanos;
    Sample now = new Sample(highest, received, nowNanos);
    if (state == State.DISCONNECTED) {
      rate = now.rateSince(upToDate);
      state = rate > 0 && nowNanos >= cooldownEndNanos ? State.TRIAL : State.NONE;
      startPeriod(now);
    } else if (state == State.TRIAL) {
      updateTrial(now);
    } else if (state == State.GRANTED && !hasGained(now, GRACE_NANOS)) {
      end(nowNanos);
    }
  }

  private void updateTrial(Sample now) {
    long elapsedNanos = now.nanos() - start.nanos();
    if (hasGained(now, 0)) {
      startPeriod(now);
    } else if (elapsedNanos >= TRIAL_NANOS) {
      // A burst causes a short backlog even if there is spare bandwidth.
      boolean isSaturated = backlogNanos > elapsedNanos / 2;
      // If it has received nothing at all, bandwidth is not what it lacks.
      if (isSaturated && now.received() > start.received() && now.lag() <= rate * MAX_LAG_NANOS) {
        state = State.GRANTED;
        // The link may have been idle or stopped for most of the outage.
        rate = Math.max(rate, now.rateSince(start));
      }
      startPeriod(now);
    }
  }

  private void startPeriod(Sample now) {
    start = now;
    backlogNanos = 0;
  }

  private boolean hasGained(Sample now, long graceNanos) {
    return start.lag() - now.lag() >= MIN_GAIN * rate * (now.nanos() - start.nanos() - graceNanos);
  }

  /** Ends the priority, and the claim to it until the receiver is disconnected again. */
  void end(long nowNanos) {
    if (isGranted()) {
      cooldownEndNanos = nowNanos + COOLDOWN_FACTOR * (nowNanos - start.nanos());
    }
    state = State.NONE;
  }

  boolean isGranted() {
    return state == State.GRANTED;
  }

  /**
   * Returns the last new entry that may be sent at a time. It has a head start, because further
   * entries are already in flight.
   */
  long limit(long nanos) {
    return isGranted()
        ? start.highest() + (long) (NEW_SHARE * rate * (nanos - start.nanos() + SKEW_NANOS))
        : Long.MAX_VALUE;
  }
}
