package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.protocol.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The senders whose votes do not count, because they have contradicted an agreed digest and have
 * not confirmed a later one since.
 *
 * <p>A log that lacks an entry is shifted from there on. Two such logs agree with each other again,
 * and would outvote a correct one. A correct sender is never outvoted, so ignoring these votes
 * costs no progress within the thresholds. Not thread-safe.
 *
 * <p>This state outlasts a restart of the sender, but not one of the receiver.
 */
final class OutvotedSenders {
  /** The digest that one sender has contradicted, and which of its votes the receiver ignores. */
  private static final class Standing {
    /** The first digest that it has contradicted, or null if it is not outvoted. */
    Message.Run contradicted;

    /** The lowest entry at which a confirmed digest must end to restore its vote. */
    long proofFrom;

    /** Its votes for digests that end at this entry or later are ignored. */
    long ignoredFrom = Long.MAX_VALUE;
  }

  private final Cluster senders;
  private final Standing[] standings;
  private final BitSet changed = new BitSet();

  OutvotedSenders(Cluster senders) {
    this.senders = senders;
    this.standings =
        IntStream.range(0, senders.size()).mapToObj(id -> new Standing()).toArray(Standing[]::new);
  }

  /** Returns whether a sender's vote for a digest that ends at this entry counts. */
  boolean counts(int sender, long last) {
    return last < standings[sender].ignoredFrom;
  }

  void onContradicted(int sender, Message.Run agreed) {
    Standing standing = standings[sender];
    standing.proofFrom = Math.max(standing.proofFrom, agreed.last());
    if (standing.contradicted == null || agreed.last() < standing.contradicted.last()) {
      standing.contradicted = agreed;
      update();
    }
  }

  /** Records that a sender has matched an agreed digest that ends at this entry. */
  void onConfirmed(int sender, long last) {
    Standing standing = standings[sender];
    if (standing.contradicted != null && last >= standing.proofFrom) {
      // One digest is proof only once, which limits how often a Byzantine sender causes a recount.
      standing.proofFrom = last + 1;
      standing.contradicted = null;
      update();
    }
  }

  /** A sender that was repaired and reads its log again shows that at the first difference. */
  void onReconnected(int sender) {
    Standing standing = standings[sender];
    standing.proofFrom = standing.contradicted == null ? 0 : standing.contradicted.last();
  }

  /** Restores the votes of the senders that have contradicted a digest that is no longer agreed. */
  void onRevoked(Message.Run agreed) {
    for (Standing standing : standings) {
      if (agreed.equals(standing.contradicted)) {
        standing.contradicted = null;
        standing.proofFrom = 0;
        update();
      }
    }
  }

  /**
   * Ignores the outvoted senders, earliest first, but leaves enough stake for a vote. Otherwise no
   * digest could ever restore a vote.
   */
  private void update() {
    long[] ignoredFrom = new long[standings.length];
    long stake = senders.totalStake();
    int[] outvoted =
        IntStream.range(0, standings.length)
            .filter(id -> standings[id].contradicted != null)
            .boxed()
            .sorted(Comparator.comparingLong(id -> standings[id].contradicted.last()))
            .mapToInt(Integer::intValue)
            .toArray();
    Arrays.fill(ignoredFrom, Long.MAX_VALUE);
    for (int id : outvoted) {
      if (stake - senders.stake(id) >= senders.honestStake()) {
        stake -= senders.stake(id);
        ignoredFrom[id] = standings[id].contradicted.last() + 1;
      }
    }
    for (int id = 0; id < standings.length; id++) {
      if (standings[id].ignoredFrom != ignoredFrom[id]) {
        standings[id].ignoredFrom = ignoredFrom[id];
        changed.set(id);
      }
    }
  }

  /** Returns a sender whose votes must be counted again, or -1 if there is none. */
  int pollChanged() {
    int sender = changed.nextSetBit(0);
    if (sender >= 0) {
      changed.clear(sender);
    }
    return sender;
  }
}
