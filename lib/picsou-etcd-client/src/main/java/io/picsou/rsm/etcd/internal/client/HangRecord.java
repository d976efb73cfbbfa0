package io.picsou.rsm.etcd.internal.client;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Optional;

/**
 * What the checks of one list of endpoints have found, and when the next one is due. Members are
 * indexes into that list, and times are those of {@link System#nanoTime}. Thread-safe.
 */
final class HangRecord {
  static final Duration MIN_GRACE = Duration.ofSeconds(1);

  /** For this long, other clients leave a member that hangs without a check of their own. */
  static final Duration VALIDITY = Duration.ofSeconds(10);

  /** The minimum time between the starts of two checks. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(4);

  /** A hang within this time of the last one doubles the grace period. */
  static final Duration RECURRENCE = Duration.ofSeconds(20);

  private static final Duration MAX_GRACE = Duration.ofMinutes(2);

  private record Hang(int member, int replacement, long foundNanos, Duration grace) {}

  /** The last hang, or null. */
  private Hang hang;

  /** The grace period of the running check, or null. */
  private Duration running;

  /** When the last check began, or null. */
  private Long checkedNanos;

  /** Returns the member with which a new client begins. */
  synchronized int firstMember() {
    return hang == null ? 0 : hang.replacement();
  }

  /** Returns the member to use instead of one that is known to hang, or else the same one. */
  synchronized int replacementOf(int member, long nowNanos) {
    return hasHangWithin(VALIDITY, nowNanos) && hang.member() == member
        ? hang.replacement()
        : member;
  }

  /**
   * Returns the grace period of a new check, or nothing if none is due. It grows if the replacement
   * hangs too. The client's own request may then be what blocks each member, such as a watch of a
   * large history, and it must be able to finish on one of them.
   */
  synchronized Optional<Duration> beginCheck(int member, long nowNanos) {
    if (running != null
        || (checkedNanos != null && nowNanos - checkedNanos < CHECK_INTERVAL.toNanos())) {
      return Optional.empty();
    }
    boolean recurs = hasHangWithin(RECURRENCE, nowNanos) && hang.replacement() == member;
    running = recurs ? Comparators.min(MAX_GRACE, hang.grace().multipliedBy(2)) : MIN_GRACE;
    checkedNanos = nowNanos;
    return Optional.of(running);
  }

  /** Ends the running check. The two members are the same unless it has found a hang. */
  synchronized void endCheck(int member, int replacement, long nowNanos) {
    if (replacement != member) {
      hang = new Hang(member, replacement, nowNanos, running);
    }
    running = null;
  }

  private boolean hasHangWithin(Duration time, long nowNanos) {
    return hang != null && nowNanos - hang.foundNanos() < time.toNanos();
  }
}
