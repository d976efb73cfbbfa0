package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;

/**
 * For which runs a sender vouches unasked (docs/protocol.md, section 4): as many senders as are
 * enough take turns, or each entry would cost more the more senders there are. Where one of them
 * fails, receivers ask others again and again, who then vouch for all runs. Not thread-safe.
 */
final class VouchingSchedule {
  /** So many questions show that another sender has failed, and was not only late. */
  static final int REQUEST_THRESHOLD = 5;

  /** Questions that come closer together, as from several receivers, count as one. */
  static final long COALESCE_NANOS = 50_000_000;

  /** Those that are further apart have nothing to do with each other. */
  static final long RESET_NANOS = 10_000_000_000L;

  /** For how long a sender then vouches for all runs. */
  static final long VOUCH_ALL_NANOS = 600_000_000_000L;

  private final Cluster senders;
  private final int self;
  private int requests;
  private long lastRequestAtNanos;

  VouchingSchedule(Cluster senders, int self) {
    this.senders = senders;
    this.self = self;
  }

  void onRequest(long nowNanos) {
    long pause = nowNanos - lastRequestAtNanos;
    if (requests > 0 && pause < COALESCE_NANOS) {
      return;
    }
    boolean expired = pause >= (vouchesForAll(nowNanos) ? VOUCH_ALL_NANOS : RESET_NANOS);
    requests = expired ? 1 : requests + 1;
    lastRequestAtNanos = nowNanos;
  }

  private boolean vouchesForAll(long nowNanos) {
    return requests >= REQUEST_THRESHOLD && nowNanos - lastRequestAtNanos < VOUCH_ALL_NANOS;
  }

  /** Whether this sender vouches for the run of a number. */
  boolean vouchesFor(long run, long nowNanos) {
    boolean mine = vouchesForAll(nowNanos);
    long stake = 0;
    for (long position = run; !mine && stake < senders.honestStake(); position++) {
      int sender = (int) (position % senders.size());
      mine = sender == self;
      stake += senders.stake(sender);
    }
    return mine;
  }
}
