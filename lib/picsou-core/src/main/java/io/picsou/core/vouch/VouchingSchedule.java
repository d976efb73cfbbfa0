package io.picsou.core.vouch;

import io.picsou.core.cluster.Cluster;

/**
 * For which runs a sender vouches unasked (docs/protocol.md, section 4): as many senders as are
 * enough take turns, or each entry would cost more the more senders there are. Where one of them
 * fails, receivers ask others again and again, who then vouch for all runs. Not thread-safe.
 */
final class VouchingSchedule {
  /** So many questions show that another sender has failed, and was not only late. */
  static final int QUESTIONS = 5;

  /** Questions that come closer together, as from several receivers, count as one. */
  static final long AT_ONCE_NANOS = 50_000_000;

  /** Those that are further apart have nothing to do with each other. */
  static final long APART_NANOS = 10_000_000_000L;

  /** For how long a sender then vouches for all runs. */
  static final long HELP_NANOS = 600_000_000_000L;

  private final Cluster senders;
  private final int self;
  private int questions;
  private long askedAtNanos;

  VouchingSchedule(Cluster senders, int self) {
    this.senders = senders;
    this.self = self;
  }

  void asked(long nowNanos) {
    long pause = nowNanos - askedAtNanos;
    if (questions > 0 && pause < AT_ONCE_NANOS) {
      return;
    }
    boolean apart = pause >= (helps(nowNanos) ? HELP_NANOS : APART_NANOS);
    questions = apart ? 1 : questions + 1;
    askedAtNanos = nowNanos;
  }

  private boolean helps(long nowNanos) {
    return questions >= QUESTIONS && nowNanos - askedAtNanos < HELP_NANOS;
  }

  /** Whether this sender vouches for the run of a number. */
  boolean has(long run, long nowNanos) {
    boolean mine = helps(nowNanos);
    long stake = 0;
    for (long turn = run; !mine && stake < senders.honestStake(); turn++) {
      int sender = (int) (turn % senders.size());
      mine = sender == self;
      stake += senders.stake(sender);
    }
    return mine;
  }
}
