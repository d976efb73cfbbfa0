package io.picsou.transport.peer;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.vouch.LogFingerprint;
import io.picsou.transport.Wire;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The ends that senders have declared to a receiver (docs/protocol.md, "The end of a log"). They
 * show whether its copy is complete. Only the driver thread may use this class, unless a method
 * says otherwise.
 */
public final class DeclaredEnds {
  private static final String UNDECLARED =
      "too few senders have declared the end of the log. They have crashed, cannot be reached, run"
          + " without --until-idle or with a much longer one, or are of a release up to 1.9.0";

  private record Declaration(long last, LogFingerprint log) {}

  private final Cluster senders;
  private final boolean hasGaps;
  private final Map<Integer, Declaration> declared = new HashMap<>();
  private final Map<Integer, Wire.LogEnd> answered = new HashMap<>();
  private volatile String incomplete = UNDECLARED;

  /** Sends an answer to a sender, and returns false if its connection cannot take one now. */
  interface Answers {
    boolean send(int sender, Wire.LogEnd answer);
  }

  private final Answers answers;

  /**
   * @param hasGaps whether the strategy delivers only a part of the log to each receiver
   */
  DeclaredEnds(Cluster senders, boolean hasGaps, Answers answers) {
    this.senders = senders;
    this.hasGaps = hasGaps;
    this.answers = answers;
  }

  /** Forgets a declaration, because the sender may have restarted with a longer log. */
  void onConnected(int sender) {
    declared.remove(sender);
    answered.remove(sender);
  }

  void onDeclaration(int sender, Wire.LogEnd end, LogFingerprint log) {
    onConnected(sender);
    if (end.hasLast()) {
      declared.put(sender, new Declaration(end.getLast(), log));
    }
  }

  /**
   * Compares the copy with the declarations, and answers the senders for which that has changed.
   *
   * @param copy the fingerprint of the log that the receiver delivers
   * @param isApprovedBy selects the senders whose log does not contradict the end of the copy
   */
  public void update(long durable, LogFingerprint copy, IntPredicate isApprovedBy) {
    if (declared.isEmpty()) {
      incomplete = UNDECLARED;
      return;
    }
    declared.forEach((sender, end) -> {
      Wire.LogEnd answer =
          Wire.LogEnd.newBuilder()
              .setLast(end.last())
              .setDurable(durable)
              .setConfirmed(isApprovedBy.test(sender) && isCopied(end, durable, copy))
              .build();
      if (!answer.equals(answered.get(sender)) && answers.send(sender, answer)) {
        answered.put(sender, answer);
      }
    });
    if (isQuorum(end -> !hasGaps && end.last() > durable)) {
      incomplete =
          "the senders' log continues after entry %s, at which the copy ends".formatted(durable);
    } else if (senders.stakeOf(isApprovedBy) >= senders.honestStake()
        && isQuorum(end -> isCopied(end, durable, copy))) {
      incomplete = null;
    } else if (isQuorum(end -> true)) {
      incomplete =
          "the copy, which ends at entry %s, differs from the senders' logs".formatted(durable);
    } else {
      incomplete = UNDECLARED;
    }
  }

  /** Heartbeats may follow the end of a log, except in a log file, which has a fingerprint. */
  private boolean isCopied(Declaration end, long durable, LogFingerprint copy) {
    boolean isReached = copy.length() > 0 ? durable == end.last() : durable >= end.last();
    return (isReached || hasGaps) && copy.matches(end.log());
  }

  private boolean isQuorum(Predicate<Declaration> condition) {
    return senders.stakeOf(id -> declared.containsKey(id) && condition.test(declared.get(id)))
        >= senders.honestStake();
  }

  /** Returns why the copy is not known to be complete, or null. Any thread may call this. */
  public String incomplete() {
    return incomplete;
  }
}
