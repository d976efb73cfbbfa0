package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Keeps a receiver with one log (docs/protocol.md, "Fingerprints"). It adopts a fingerprint from
 * the same replicas that could make the receiver deliver an entry, and then refuses those of other
 * logs before they have enough stake for that. Not thread-safe.
 */
public final class FingerprintTally {
  private final Link link;

  /**
   * The last fingerprint of each admitted replica. It outlasts the connection, as the replica's
   * vouches do.
   */
  private final Map<Peer, LogFingerprint> announced = new LinkedHashMap<>();

  private LogFingerprint adopted = LogFingerprint.UNKNOWN;

  public FingerprintTally(Link link) {
    this.link = link;
  }

  /** Returns the fingerprint of the log whose entries the receiver delivers. It only grows. */
  public LogFingerprint adopted() {
    return adopted;
  }

  /**
   * Counts a replica's fingerprint. Replicas of another log are admitted up to a stake of r on each
   * side, because vouching outvotes them, and their logs may differ in only one entry.
   *
   * @return false if the receiver must not accept messages from the replica
   */
  public boolean admit(Peer peer, LogFingerprint fingerprint) {
    if (fingerprint.length() == 0) {
      return true;
    }
    LogFingerprint before = announced.put(peer, fingerprint);
    if (!adopted.matches(fingerprint) && isQuorum(peer.side(), each -> !adopted.matches(each))) {
      announced.compute(peer, (same, refused) -> before);
      return false;
    }
    for (LogFingerprint candidate : announced.values()) {
      while (candidate.length() > adopted.length()
          && candidate.matches(adopted)
          && isAgreed(candidate.prefix(adopted.length() + 1))) {
        adopted = candidate.prefix(adopted.length() + 1);
      }
    }
    return true;
  }

  private boolean isAgreed(LogFingerprint prefix) {
    Predicate<LogFingerprint> agrees = each -> each.prefix(prefix.length()).equals(prefix);
    return isQuorum(Side.SENDING, agrees) || isQuorum(Side.RECEIVING, agrees);
  }

  /** Returns whether replicas of a side with a stake of r + 1 have announced such a fingerprint. */
  private boolean isQuorum(Side side, Predicate<LogFingerprint> condition) {
    Cluster cluster = side.of(link);
    long stake =
        cluster.stakeOf(
            id ->
                condition.test(announced.getOrDefault(new Peer(side, id), LogFingerprint.UNKNOWN)));
    return stake >= cluster.honestStake();
  }
}
