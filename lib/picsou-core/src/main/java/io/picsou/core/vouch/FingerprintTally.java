package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.Dispute;
import io.picsou.core.protocol.DisputeKind;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Keeps a receiver with one log (docs/protocol.md, "Fingerprints"). It adopts a fingerprint one
 * checksum at a time, and then refuses the replicas of other logs before they have enough stake to
 * make the receiver deliver an entry.
 *
 * <p>If the senders vote, a stake of r + 1 decides. Otherwise a majority does, and a sender's
 * entries wait for that decision. A minority decides only after a timeout, and only if nobody
 * contradicts it. Not thread-safe.
 *
 * <p>Receivers announce what they have adopted, and peers with a stake of r + 1 decide too. The
 * fingerprint is kept only in memory. The receiver adds it to its records, and the sink compares it
 * with the copy.
 */
public final class FingerprintTally {
  private enum Timer {
    NOT_STARTED,
    RUNNING,
    EXPIRED
  }

  private final Link link;
  private final long timeoutNanos;

  /**
   * The last fingerprint of each admitted replica. It is unknown while the replica has announced
   * none. With a vote, it outlasts the connection, as the replica's vouches do.
   */
  private final Map<Peer, LogFingerprint> announced = new LinkedHashMap<>();

  /**
   * The senders that have sent entries without a fingerprint, as those of a log do that a release
   * before 1.7.0 has trimmed.
   */
  private final BitSet unidentified = new BitSet();

  /** The last fingerprints of senders that contradict the copy, by replica ID. */
  private final Map<Integer, LogFingerprint> contradictingCopy = new LinkedHashMap<>();

  private LogFingerprint copy = LogFingerprint.UNKNOWN;
  private LogFingerprint adopted = LogFingerprint.UNKNOWN;

  private Timer timer = Timer.NOT_STARTED;
  private long deadlineNanos;

  /**
   * @param timeoutNanos how long a minority of senders waits for the fingerprints of the others
   */
  public FingerprintTally(Link link, long timeoutNanos) {
    this.link = link;
    this.timeoutNanos = timeoutNanos;
  }

  /** Returns the fingerprint of the log whose entries the receiver delivers. It only grows. */
  public LogFingerprint adopted() {
    return adopted;
  }

  /**
   * Sets the fingerprint of the entries that the receiver has delivered before its start. It keeps
   * other logs out, but is never adopted, because the copy may be the wrong one, and peers would
   * adopt it too. Call this before the first replica is admitted.
   */
  public void continueCopy(LogFingerprint fingerprint) {
    copy = fingerprint;
  }

  /** Returns the fingerprint that replicas must match. */
  public LogFingerprint required() {
    return adopted.merge(copy);
  }

  /** Returns a fingerprint that the receiver would have adopted without its copy, or null. */
  public LogFingerprint otherLogThanCopy() {
    for (LogFingerprint other : contradictingCopy.values()) {
      long stake =
          link.sending()
              .stakeOf(id ->
                  contradictingCopy.containsKey(id) && contradictingCopy.get(id).matches(other));
      if (adopted.matches(other)
          && (votes() ? stake >= link.sending().honestStake() : isMajority(stake))) {
        return other;
      }
    }
    return null;
  }

  /** Returns the last fingerprint of a replica that was admitted. */
  public LogFingerprint announcedBy(Peer peer) {
    return announced.getOrDefault(peer, LogFingerprint.UNKNOWN);
  }

  /**
   * Counts a replica's fingerprint. Replicas of another log are admitted up to a stake of r on each
   * side, because vouching outvotes them, and their logs may differ in only one entry.
   *
   * @return false if the receiver must not accept messages from the replica
   */
  public boolean admit(Peer peer, LogFingerprint fingerprint, long nowNanos) {
    if (fingerprint.length() == 0) {
      announced.putIfAbsent(peer, fingerprint);
      return true;
    }
    LogFingerprint before = announced.put(peer, fingerprint);
    if (peer.side() == Side.SENDING) {
      contradictingCopy.compute(
          peer.replica(), (id, old) -> copy.matches(fingerprint) ? null : fingerprint);
    }
    LogFingerprint required = required();
    if (!required.matches(fingerprint) && isQuorum(peer.side(), each -> !required.matches(each))) {
      announced.compute(peer, (same, refused) -> before);
      return false;
    }
    if (peer.side() == Side.SENDING) {
      unidentified.clear(peer.replica());

      if (timer == Timer.NOT_STARTED && !votes()) {
        startTimer(nowNanos);
      }
    }
    adopt();
    return true;
  }

  /** Records that a sender has sent entries. */
  public void onEntries(int sender) {
    if (fingerprintOf(sender).length() == 0) {
      unidentified.set(sender);
    }
  }

  /**
   * Without a vote, a sender's fingerprint ends with its connection, so that an operator can end a
   * tie by stopping it. The others then wait again, in case it returns. A sender that takes no part
   * in the decision does not extend a running wait, so each wait ends although it keeps
   * reconnecting.
   */
  public void onDisconnected(int sender, long nowNanos) {
    if (!votes() && fingerprintOf(sender).length() > 0) {
      boolean tookPart = isUndecided(sender);
      announced.remove(Peer.sender(sender));
      if (tookPart || timer != Timer.RUNNING || senders().noneMatch(this::isUndecided)) {
        startTimer(nowNanos);
      }
    }
  }

  private void startTimer(long nowNanos) {
    boolean hasFingerprint = senders().anyMatch(id -> fingerprintOf(id).length() > 0);
    timer = hasFingerprint ? Timer.RUNNING : Timer.NOT_STARTED;
    deadlineNanos = nowNanos + timeoutNanos;
  }

  /** Lets a minority decide if its time has come. */
  public void tick(long nowNanos) {
    if (timer == Timer.RUNNING && nowNanos - deadlineNanos >= 0) {
      timer = Timer.EXPIRED;
      adopt();
    }
  }

  /** Returns when {@link #tick} is due, or {@link Long#MAX_VALUE}. */
  public long deadlineNanos() {
    return timer == Timer.RUNNING ? deadlineNanos : Long.MAX_VALUE;
  }

  /** Returns whether a sender that was admitted has turned out to have another log. */
  public boolean isRejected(int sender) {
    return !votes() && !adopted.matches(fingerprintOf(sender));
  }

  /**
   * Returns whether the messages of a sender must wait for a decision about its log. They do not
   * wait for senders without fingerprints, whose entries nothing identifies in any case. A copy
   * that matches does not end the wait, because peers must learn the log of the entries that this
   * receiver forwards.
   */
  public boolean mustWait(int sender) {
    return !votes()
        && isUndecided(sender)
        && (isTied() || (timer == Timer.RUNNING && unidentified.isEmpty()));
  }

  /** Returns the senders whose fingerprints still contradict each other at the timeout, or null. */
  public Dispute tie() {
    if (timer != Timer.EXPIRED || !isTied()) {
      return null;
    }
    List<Integer> ids = senders().filter(this::isUndecided).boxed().toList();
    long within = LogFingerprint.entriesAt(adopted.length());
    return new Dispute(within, ids, List.of(), DisputeKind.FINGERPRINT);
  }

  private boolean isUndecided(int sender) {
    LogFingerprint own = fingerprintOf(sender);
    return own.length() > adopted.length() && own.matches(adopted);
  }

  private boolean isTied() {
    return senders()
            .filter(this::isUndecided)
            .mapToObj(id -> fingerprintOf(id).prefix(adopted.length() + 1))
            .distinct()
            .count()
        > 1;
  }

  private void adopt() {
    for (LogFingerprint candidate : announced.values()) {
      while (candidate.length() > adopted.length()
          && candidate.matches(adopted)
          && isAgreed(candidate.prefix(adopted.length() + 1))) {
        adopted = candidate.prefix(adopted.length() + 1);
      }
    }
  }

  private boolean isAgreed(LogFingerprint prefix) {
    Predicate<LogFingerprint> agrees = each -> each.prefix(prefix.length()).equals(prefix);
    if (isQuorum(Side.RECEIVING, agrees)) {
      return true;
    }
    if (votes()) {
      return isQuorum(Side.SENDING, agrees);
    }
    long stake = stake(Side.SENDING, agrees);
    return isMajority(stake) || (stake > 0 && mayMinorityDecide());
  }

  private boolean isMajority(long stake) {
    return stake > link.sending().totalStake() - stake;
  }

  /**
   * A sender that has not announced the next checksum yet may still contradict it, and the copies
   * may equal that sender's log. Only the first checksum is adopted without it, because that keeps
   * most other logs out of the copies.
   */
  private boolean mayMinorityDecide() {
    boolean isUnanimous =
        senders()
            .filter(id -> announced.containsKey(Peer.sender(id)) && !isRejected(id))
            .allMatch(this::isUndecided);
    return timer == Timer.EXPIRED
        && !isTied()
        && (isUnanimous || (adopted.length() == 0 && unidentified.isEmpty()));
  }

  /** Returns whether replicas of a side with a stake of r + 1 have announced such a fingerprint. */
  private boolean isQuorum(Side side, Predicate<LogFingerprint> condition) {
    return stake(side, condition) >= side.of(link).honestStake();
  }

  private long stake(Side side, Predicate<LogFingerprint> condition) {
    Cluster cluster = side.of(link);
    return cluster.stakeOf(id -> condition.test(announcedBy(new Peer(side, id))));
  }

  private boolean votes() {
    return link.sending().thresholds().r() > 0;
  }

  private IntStream senders() {
    return IntStream.range(0, link.sending().size());
  }

  private LogFingerprint fingerprintOf(int sender) {
    return announcedBy(Peer.sender(sender));
  }
}
