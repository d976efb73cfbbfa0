package io.picsou.core.baseline;

import io.picsou.core.cluster.Link;
import io.picsou.core.gc.EntryStore;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.quack.Quorum;

/**
 * Decides which entries an OTU receiver requests from which sender (docs/protocol.md, section 11).
 * It requests entries that have been missing for a while, although later ones have arrived or
 * enough senders or peers report them.
 *
 * <p>The first request goes to the sender after the leader, and each retry to the next sender, so
 * that u + 1 rounds reach a correct one. If the leader has been silent for a timeout, the receiver
 * also requests the next view. {@link RequestTimeouts} adapts these times to the network.
 */
final class ResendRequests {
  /** The maximum number of gaps that are requested at a time. */
  static final int MAX_GAPS = 64;

  /** Sends requests to senders. */
  interface Output {
    void fetch(int sender, long first, long last);

    void requestView(long view);
  }

  private static final long NOT_STUCK = -1;
  private static final int NOBODY = -1;

  private final Link link;
  private final EntryStore store;
  private final RequestTimeouts timeouts;
  private final long[] offered;
  private final long[] held;
  private final Quorum senders;
  private final Quorum peers;
  private long view;

  /** The sender that was asked last, or {@link #NOBODY}. */
  private int lastAsked = NOBODY;

  private long stuckAt = NOT_STUCK;
  private long stuckSinceNanos;
  private long lastHeld;
  private long progressAtNanos;
  private long askedAtNanos;
  private long dueNanos;
  private long silentSinceNanos;
  private boolean asked;
  private boolean started;

  ResendRequests(Link link, LinkOptions options, EntryStore store) {
    this.link = link;
    this.store = store;
    this.timeouts = new RequestTimeouts(options);
    this.lastHeld = store.held();
    this.offered = new long[link.sending().size()];
    this.held = new long[link.receiving().size()];
    this.senders = new Quorum(link.sending());
    this.peers = new Quorum(link.receiving());
  }

  /** Records the end of a sender's log. */
  void onOffered(int sender, long sequence) {
    offered[sender] = Math.max(offered[sender], sequence);
  }

  /** Records a peer's cumulative position. */
  void onHeld(int peer, long sequence) {
    held[peer] = sequence;
  }

  /** Records the arrival of a first attempt from the leader, directly or through a peer. */
  void onLeaderActivity(long nowNanos) {
    silentSinceNanos = nowNanos;
  }

  /** Returns the number of leader changes that this receiver has requested. */
  long view() {
    return view;
  }

  /** Returns the leader of the current view. */
  int leader() {
    return (int) (view % offered.length);
  }

  boolean hasMissingEntries() {
    return known() > store.held();
  }

  /** Requests entries that have been missing for too long, and returns the next deadline. */
  long run(long nowNanos, Output output) {
    if (!started) {
      started = true;
      silentSinceNanos = nowNanos;
      progressAtNanos = nowNanos;
    }
    if (store.held() > lastHeld) {
      onProgress(nowNanos);
    }
    if (!hasMissingEntries()) {
      stuckAt = NOT_STUCK;
      lastAsked = NOBODY;
      asked = false;
      return Long.MAX_VALUE;
    }
    if (store.held() != stuckAt) {
      stuckAt = store.held();
      stuckSinceNanos = nowNanos;
      dueNanos = nowNanos + timeouts.requestDelayNanos();
      asked = false;
    }
    long timeoutNanos = timeouts.timeoutNanos();
    if (nowNanos - dueNanos >= 0) {
      lastAsked = nextToAsk();
      asked = true;
      askedAtNanos = nowNanos;
      dueNanos = nowNanos + timeoutNanos;
      ask(lastAsked, output);
    }
    if (asked && nowNanos - silentSinceNanos >= timeoutNanos) {
      silentSinceNanos = nowNanos;
      view++;
      output.requestView(view);
    }
    return asked ? Math.min(dueNanos, silentSinceNanos + timeoutNanos) : dueNanos;
  }

  /**
   * Measures the wait that has ended. An answer counts from its request, because the timeouts would
   * otherwise lengthen themselves. If the leader's copy came first, the request was premature.
   */
  private void onProgress(long nowNanos) {
    boolean fromLeader = silentSinceNanos == nowNanos;
    if (asked && !fromLeader) {
      timeouts.sample(nowNanos - askedAtNanos, /* idleNanos= */ 0, nowNanos);
    } else {
      long idleUntilNanos = stuckAt == NOT_STUCK ? nowNanos : stuckSinceNanos;
      timeouts.sample(nowNanos - progressAtNanos, idleUntilNanos - progressAtNanos, nowNanos);
    }
    lastHeld = store.held();
    progressAtNanos = nowNanos;
  }

  /**
   * Retries rotate through the senders independently of the view. If both advanced together, every
   * second sender would be skipped.
   */
  private int nextToAsk() {
    if (lastAsked == NOBODY) {
      return (leader() + 1) % offered.length;
    }
    return asked ? (lastAsked + 1) % offered.length : lastAsked;
  }

  private void ask(int sender, Output output) {
    long limit = known();
    long from = store.held() + 1;
    for (int gaps = 0; from <= limit && gaps < MAX_GAPS; gaps++) {
      long to = store.gapEnd(from, limit);
      output.fetch(sender, from, to);
      from = store.nextMissing(to + 1);
    }
  }

  /**
   * Returns the highest sequence number that has arrived, or that senders or peers with a stake of
   * r + 1 report.
   */
  private long known() {
    long bySenders = senders.reached(id -> offered[id], link.sending().honestStake());
    long byPeers = peers.reached(id -> held[id], link.receiving().honestStake());
    return Math.max(store.highest(), Math.max(bySenders, byPeers));
  }
}
