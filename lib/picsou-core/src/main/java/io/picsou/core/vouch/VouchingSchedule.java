package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;

/**
 * Decides for which runs a sender vouches without a request (docs/protocol.md, section 4). Senders
 * with a stake of r + 1 vouch for each run, in rotation, so that the cost per entry does not grow
 * with the cluster. If one of them fails, receivers keep requesting digests from the others, which
 * then vouch for all runs. Not thread-safe.
 */
final class VouchingSchedule {
  /** This many requests indicate that another sender has failed, and was not just late. */
  static final int REQUEST_THRESHOLD = 5;

  /** Requests within this time, such as those of several receivers, count as one. */
  static final long COALESCE_NANOS = 50_000_000;

  /** The count restarts after this much time without a request. */
  static final long RESET_NANOS = 10_000_000_000L;

  /** How long after the last request a sender keeps vouching for all runs. */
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

  /** Returns whether this sender vouches for the run with the given number. */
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
