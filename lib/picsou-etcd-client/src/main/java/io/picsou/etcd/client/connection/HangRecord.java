package io.picsou.etcd.client.connection;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the checks of one list of endpoints have found, and when the next one is due. Members are
 * indexes into that list, and times are those of {@link System#nanoTime}. Thread-safe.
 */
final class HangRecord {
  static final Duration MIN_GRACE = Duration.ofSeconds(1);

  /**
   * For this long after a hang, new clients begin with its replacement instead of the first member.
   */
  static final Duration PREFERENCE = Duration.ofHours(1);

  /** The minimum time between the starts of two checks. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(4);

  /** A hang within this time of the last one doubles the grace period. */
  static final Duration RECURRENCE = Duration.ofSeconds(20);

  private static final Duration MAX_GRACE = Duration.ofMinutes(2);

  private record Hang(int replacement, long foundNanos, Duration grace) {}

  /** When each member was last found to hang. */
  private final Map<Integer, Long> foundNanos = new HashMap<>();

  /** The last hang, or null. */
  private Hang hang;

  /** The grace period of the running check, or null. */
  private Duration runningGrace;

  /** When the last check began, or null. */
  private Long checkedNanos;

  /** Returns the member with which a new client begins. */
  synchronized int firstMember(long nowNanos) {
    return hasHangWithin(PREFERENCE, nowNanos) ? hang.replacement() : 0;
  }

  /**
   * Returns the member to use instead of one that was found to hang after the given time, or else
   * the same one.
   */
  synchronized int replacementOf(int member, long sinceNanos) {
    return foundNanos.getOrDefault(member, sinceNanos) - sinceNanos > 0
        ? hang.replacement()
        : member;
  }

  /**
   * Returns the grace period of a new check, or nothing if none is due. It grows if the replacement
   * hangs too. The client's own request may then be what blocks each member, such as a watch of a
   * large history, and it must be able to finish on one of them.
   */
  synchronized Optional<Duration> beginCheck(int member, long nowNanos) {
    if (runningGrace != null
        || (checkedNanos != null && nowNanos - checkedNanos < CHECK_INTERVAL.toNanos())) {
      return Optional.empty();
    }
    boolean recurs = hasHangWithin(RECURRENCE, nowNanos) && hang.replacement() == member;
    runningGrace = recurs ? Comparators.min(MAX_GRACE, hang.grace().multipliedBy(2)) : MIN_GRACE;
    checkedNanos = nowNanos;
    return Optional.of(runningGrace);
  }

  /** Ends the running check. The two members are the same unless it has found a hang. */
  synchronized void endCheck(int member, int replacement, long nowNanos) {
    if (replacement != member) {
      hang = new Hang(replacement, nowNanos, runningGrace);
      foundNanos.put(member, nowNanos);
    }
    runningGrace = null;
  }

  private boolean hasHangWithin(Duration time, long nowNanos) {
    return hang != null && nowNanos - hang.foundNanos() < time.toNanos();
  }
}
