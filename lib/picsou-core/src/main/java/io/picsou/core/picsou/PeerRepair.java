package io.picsou.core.picsou;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.pace.AdaptiveTimeout;
import io.picsou.core.pace.ProgressTimeline;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.quack.Backfill;
import io.picsou.core.quack.Quorum;
import io.picsou.core.quack.ReceiverProgress;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Decides which entries a receiver fetches from which local peer (docs/protocol.md, sections 4 and
 * 7): those that have been known to exist for a while, because something later is here, or peers or
 * senders with an honest one among them say so. As soon as a request is answered the next one
 * follows, so that a receiver that was left behind catches up; an unanswered one is repeated with
 * the next peer.
 */
final class PeerRepair {
  /** How long an entry that a peer has may stay away before it is fetched: it may be on its way. */
  static final long FETCH_DELAY_NANOS = 100_000_000;

  /**
   * Where machines or networks are slow, entries come late again and again; up to so late. Peers
   * still have time to help before senders do, after {@link Backfill#START_DELAY_NANOS}.
   */
  static final long MAX_FETCH_DELAY_NANOS = 16 * FETCH_DELAY_NANOS;

  /** How long a request may stay unanswered; longer where all that comes takes longer. */
  static final long TIMEOUT_NANOS = 500_000_000;

  /** The most gaps that are fetched at a time. */
  static final int MAX_GAPS = 64;

  /** Where requests go. */
  @FunctionalInterface
  interface Output {
    void fetch(int peer, long first, long last);
  }

  private final int self;
  private final EntryStore store;
  private final Cluster receivers;
  private final Cluster senders;
  private final ReceiverProgress[] peers;
  private final Quorum peerQuorum;
  private final long[] watermarks;
  private final Quorum senderQuorum;

  /** When the highest sequence that exists was seen to be what. */
  private final ProgressTimeline highestTimeline = new ProgressTimeline(FETCH_DELAY_NANOS / 8);

  private final AdaptiveTimeout fetchDelay =
      new AdaptiveTimeout(FETCH_DELAY_NANOS, MAX_FETCH_DELAY_NANOS);

  /** What senders with a stake of r + 1 say is QUACKed: one of them is honest. */
  private long quacked;

  /** What senders cannot give any more. One peer is enough to say that it has it. */
  private long unavailable;

  /** What was asked for last. */
  private long requestedFrom;

  private long requestedUpTo;

  private long retryAtNanos;
  private long previousArrived;
  private int rotation;

  PeerRepair(Link link, int self, LinkOptions options, EntryStore store) {
    this.receivers = link.receiving();
    this.senders = link.sending();
    this.self = self;
    this.store = store;
    this.peers = new ReceiverProgress[receivers.size()];
    Arrays.setAll(peers, peer -> new ReceiverProgress(options, store.retainedAfter()));
    this.peerQuorum = new Quorum(receivers);
    this.watermarks = new long[senders.size()];
    this.senderQuorum = new Quorum(senders);
  }

  void onPeerAck(int peer, Ack ack, long nowNanos) {
    peers[peer].onAck(ack, nowNanos);
  }

  void onWatermark(int sender, long claimed) {
    if (claimed > watermarks[sender]) {
      watermarks[sender] = claimed;
      quacked = watermark();
    }
  }

  /** Senders no longer have an entry: any peer that may have it is asked. */
  void onUnavailable(long sequence) {
    unavailable = sequence;
  }

  /** A peer has sent known entries. If they were fetched, they had only been late. */
  void onDuplicate(long first, long last, long nowNanos) {
    if (first <= requestedUpTo && last >= requestedFrom) {
      fetchDelay.onSpurious(nowNanos);
    }
  }

  /**
   * Whether a peer can use new entries. One that may be down, and lacks what nobody here retains,
   * needs help from senders first.
   */
  boolean isReachable(int peer, long nowNanos) {
    return !peers[peer].isSilent(nowNanos) || peers[peer].ack().durable() >= store.retainedAfter();
  }

  /** Whether all peers have reported lately that they lack an entry. */
  boolean allPeersLack(long sequence, long nowNanos) {
    return others().allMatch(peer -> peers[peer].lacks(sequence, nowNanos));
  }

  /** Whether senders still wait for receivers that lack something before an entry. */
  boolean isAheadOfQuack(long sequence) {
    return quacked < sequence - 1;
  }

  /** What a peer reported last. */
  Ack ack(int peer) {
    return peers[peer].lastReceived();
  }

  private IntStream others() {
    return IntStream.range(0, peers.length).filter(peer -> peer != self);
  }

  /**
   * What is behind this must be retained for peers as far as the retention reaches. Who lacks what
   * is not retained any more cannot go on with it, but gets from senders what these say is QUACKed.
   */
  long retainAfter() {
    long needed = Long.MAX_VALUE;
    for (int peer = 0; peer < peers.length; peer++) {
      if (peer != self) {
        needed = Math.min(needed, neededAfter(peers[peer].ack().durable()));
      }
    }
    return needed;
  }

  private long neededAfter(long durable) {
    return durable >= store.retainedAfter() ? durable : Math.max(durable, quacked);
  }

  /**
   * Whether this receiver stands before an entry that senders cannot give any more. If all
   * receivers have lost it, nobody can bear out what was QUACKed.
   */
  boolean lacksUnavailableEntry() {
    return unavailable > store.held();
  }

  /** Whether this receiver knows of an entry that it lacks. */
  boolean hasMissingEntries() {
    return highest() > store.held();
  }

  /** Asks for what has been missing for too long. */
  void run(long nowNanos, Output output) {
    for (ReceiverProgress peer : peers) {
      peer.expectAck(store.held(), nowNanos);
    }
    highestTimeline.record(highest(), nowNanos);
    fetchDelay.decay(nowNanos);
    long arrived = store.arrived();
    if (arrived > previousArrived) { // an answer is coming in
      previousArrived = arrived;
      retryAtNanos = Math.min(retryAtNanos, nowNanos + fetchDelay.nanos());
    }
    long overdue = highestTimeline.valueAt(fetchDelay.nanos(), nowNanos);
    if (arrived < overdue && (arrived >= requestedUpTo || nowNanos - retryAtNanos >= 0)) {
      retryAtNanos = nowNanos + TIMEOUT_NANOS;
      rotation++;
      requestedFrom = arrived + 1;
      requestedUpTo = fetchGaps(requestedFrom, overdue, output);
    }
  }

  /** When {@link #run} may have something to do. */
  long deadlineNanos(long nowNanos) {
    if (highest() <= store.arrived()) {
      return Long.MAX_VALUE;
    }
    long since = highestTimeline.sinceNanos(store.arrived() + 1);
    long due = (since == ProgressTimeline.NEVER ? nowNanos : since) + fetchDelay.nanos();
    return store.arrived() < requestedUpTo && due - nowNanos <= 0 ? retryAtNanos : due;
  }

  /** Asks for as much as one answer has and the window takes; returns its end. */
  private long fetchGaps(long first, long last, Output output) {
    long bytes = Math.min(PicsouReceiver.FETCH_BYTES, store.freeBytes());
    long left = Math.max(1, bytes / store.entryBytes());
    long from = first;
    long end = first;
    for (int gaps = 0; from <= last && gaps < MAX_GAPS && left > 0; gaps++) {
      end = store.gapEnd(from, last - from < left ? last : from + left - 1);
      fetchRange(from, end, output);
      if (end == last) {
        return end; // which may be the highest number there is, if somebody lies
      }
      left -= end - from + 1;
      from = store.nextMissing(end + 1);
    }
    return end;
  }

  private void fetchRange(long from, long to, Output output) {
    for (int i = 0; i < peers.length; i++) {
      int peer = (rotation + i) % peers.length;
      if (peer != self && ack(peer).shows(from)) {
        output.fetch(peer, from, shownUntil(ack(peer), from, to));
        return;
      }
    }
    int peer = rotation % peers.length;
    if (peer != self && from <= quacked) {
      output.fetch(peer, from, Math.min(to, quacked));
    }
  }

  private static long shownUntil(Ack ack, long from, long to) {
    long end = Math.max(from, Math.min(to, ack.held()));
    while (end < to && ack.shows(end + 1)) {
      end++;
    }
    return end;
  }

  /** The highest sequence that exists as far as is known here. */
  long highest() {
    return Math.max(unavailable, Math.max(reportedByQuorum(), store.highest()));
  }

  /** The highest sequence that exists for all that peers, or senders, with an honest one say. */
  long reportedByQuorum() {
    return Math.max(quacked, peerQuorum.reached(this::held, receivers.honestStake()));
  }

  /**
   * The highest sequence that some receiver says it has, or senders with an honest one among them
   * that it is QUACKed. After a change of the clusters fewer than r + 1 receivers may have what was
   * QUACKed before, so one is enough where nothing but evidence depends on it.
   */
  long confirmed() {
    return others().mapToLong(this::held).reduce(Math.max(quacked, store.held()), Math::max);
  }

  private long held(int peer) {
    return peer == self ? store.held() : ack(peer).held();
  }

  private long watermark() {
    return senderQuorum.reached(sender -> watermarks[sender], senders.honestStake());
  }
}
