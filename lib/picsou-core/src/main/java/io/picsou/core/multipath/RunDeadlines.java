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
  private final long graceNanos;
  private long newestArrivalNanos = Long.MIN_VALUE;
  private long liveStake;

  RunDeadlines(
      Link link, int self, SenderState[] senders, DeliveryEstimator estimator, long graceNanos) {
    this.graceNanos = graceNanos;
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
    long allowedNanos = estimator.transferNanos(run.bytes, tolerance(run.owner), run.sinceNanos);
    run.owner.paceNanos = Math.min(nowNanos, startNanos(run) + allowedNanos);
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

  /** Returns how many times slower than this one a sender may be, before it is worse than none. */
  private double tolerance(SenderState sender) {
    double others = Math.max(cluster.stake(self), liveStake - cluster.stake(sender.id));
    double share = Math.max(1, (double) cluster.stake(self) / cluster.stake(sender.id));
    return share * liveStake / others / MIN_THROUGHPUT;
  }

  /**
   * Returns when a run counts as lost. Its owner gets two timeouts, so that it can try a second
   * path.
   *
   * @param queuedBytes the owner's bytes up to the end of this run that have not arrived
   */
  long deadlineOf(AssignedRun run, long queuedBytes, long timeoutNanos) {
    long allowedNanos = graceNanos + 2 * timeoutNanos;
    boolean overtaken = newestArrivalNanos >= run.sinceNanos + timeoutNanos;
    if (run.owner.active || !overtaken) {
      // A run with few entries cannot use all paths.
      long unusedBytes = (long) run.bytes * (receivers - 1) / (run.last - run.first + 1);
      double factor = tolerance(run.owner) * (queuedBytes + unusedBytes) / queuedBytes;
      allowedNanos +=
          run.owner.active
              ? estimator.activeTransferNanos(
                  queuedBytes, run.owner.missingBytes, factor, run.sinceNanos)
              : estimator.transferNanos(queuedBytes, factor, run.sinceNanos);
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
