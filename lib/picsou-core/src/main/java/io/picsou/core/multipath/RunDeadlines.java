package io.picsou.core.multipath;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;

/**
 * Computes when a run is overdue (docs/protocol.md, section 6, rule 3). Its owner must keep the
 * pace below which the link would be faster without that sender. Only this class changes a sender's
 * pace, and it never changes a run. Not thread-safe.
 */
final class RunDeadlines {
  /**
   * A sender is too slow if it leaves less than this share of the throughput that its crash would.
   */
  static final double MIN_THROUGHPUT = 0.8;

  private final Cluster cluster;
  private final int receivers;
  private final int self;
  private final SenderState[] senders;
  private final DeliveryEstimator estimator;
  private long newestArrivalNanos = Long.MIN_VALUE;
  private long liveStake;

  RunDeadlines(Link link, int self, SenderState[] senders, DeliveryEstimator estimator) {
    this.cluster = link.sending();
    this.receivers = link.receiving().size();
    this.self = self;
    this.senders = senders;
    this.estimator = estimator;
    this.liveStake = cluster.totalStake();
  }

  void updateLiveStake() {
    liveStake = cluster.stakeOf(id -> !senders[id].avoided);
  }

  /** Returns the stake of the senders that were not avoided at the last update. */
  long liveStake() {
    return liveStake;
  }

  /** Counts a run that has arrived towards its owner's pace. */
  void credit(AssignedRun run, long nowNanos) {
    newestArrivalNanos = Math.max(newestArrivalNanos, run.sinceNanos);
    run.owner.paceNanos = Math.min(nowNanos, startNanos(run) + allowanceNanos(run, run.bytes, 0));
  }

  /** Restarts the clock of a sender whose run is passed on. */
  void onMissed(SenderState owner) {
    owner.blocking = false;
  }

  /**
   * Returns when the owner should have started to send a run. A sender that holds up the link also
   * delays new runs, so they must not restart its clock.
   */
  private static long startNanos(AssignedRun run) {
    return run.owner.blocking ? run.owner.paceNanos : Math.max(run.owner.paceNanos, run.sinceNanos);
  }

  /** Returns how long a sender may take for some bytes, before the others are faster without it. */
  private long allowanceNanos(AssignedRun run, long bytes, long unusedBytes) {
    SenderState sender = run.owner;
    double others = Math.max(cluster.stake(self), liveStake - cluster.stake(sender.id));
    double share = Math.max(1, (double) cluster.stake(self) / cluster.stake(sender.id));
    double tolerance = share * liveStake / others / MIN_THROUGHPUT;
    return estimator.transferNanos(
        bytes, tolerance * (bytes + unusedBytes) / bytes, run.sinceNanos);
  }

  /**
   * Returns when a run counts as lost. Its owner gets two timeouts, so that it can try a second
   * path.
   *
   * @param queuedBytes the owner's bytes up to the end of this run that have not arrived
   */
  long deadlineOf(AssignedRun run, long queuedBytes, long timeoutNanos) {
    long allowedNanos = 2 * timeoutNanos;
    boolean overtaken = newestArrivalNanos >= run.sinceNanos + timeoutNanos;
    if (run.owner.active || !overtaken) {
      // A run with few entries cannot use all paths.
      long unusedBytes = (long) run.bytes * (receivers - 1) / (run.last - run.first + 1);
      allowedNanos += allowanceNanos(run, queuedBytes, unusedBytes);
    }
    return Math.max(startNanos(run) + allowedNanos, run.sinceNanos + estimator.rttNanos());
  }

  /** Records which senders hold up the link. Without a backlog, none does. */
  void markBlockingSenders(boolean backlog, long nowNanos) {
    for (SenderState sender : senders) {
      AssignedRun oldest = sender.oldest;
      if (oldest != null) {
        sender.paceNanos = startNanos(oldest);
      }
      sender.blocking =
          backlog && oldest != null && nowNanos - oldest.sinceNanos > estimator.rttNanos();
    }
  }
}
