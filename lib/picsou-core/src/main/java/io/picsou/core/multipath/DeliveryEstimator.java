package io.picsou.core.multipath;

import io.picsou.core.pace.BatchLimit;

/**
 * Estimates the rate and the round-trip time of all paths of one sender together, and derives its
 * timeouts from them (docs/protocol.md, section 6). Not thread-safe.
 */
final class DeliveryEstimator {
  /** The round-trip time that is assumed before the first sample, in reordering windows. */
  static final int INITIAL_RTT_WINDOWS = 10;

  /** The timeout is this many round trips, plus the reordering window. */
  static final int TIMEOUT_ROUND_TRIPS = 2;

  /** The lowest rate that is worth waiting for, in bytes per nanosecond: 16 kB/s. */
  static final double MIN_RATE = 16e-6;

  /** No transfer may take longer than at this rate, or than the longest backoff if that is more. */
  static final double GIVE_UP_RATE = MIN_RATE / 2;

  /** A piece that took this multiple of its target delay replaces the estimate of the rate. */
  static final int SLOWDOWN_LATENESS = 2;

  /** The time constant with which a high round-trip time is forgotten. */
  static final long PEAK_DECAY_NANOS = 10_000_000_000L;

  /** From this round-trip time on, a line counts as having long queues. */
  static final long LONG_QUEUE_NANOS = 500_000_000;

  private final long reorderNanos;
  private final long maxTimeoutNanos;
  private final DeliveryEstimator newEntries;

  /** The round-trip time that all paths achieve, except for a stake of u. */
  private long rttNanos;

  /** Its decaying maximum, because pauses of overloaded machines recur. */
  private long peakRttNanos;

  private long rttAtNanos;

  /** The bytes per nanosecond that this sender has been able to deliver. */
  private double rate;

  private long rateAtNanos = Long.MIN_VALUE;
  private long deliveredBytes;
  private boolean busy;
  private boolean heldUp;

  /** When the newest piece that gave a sample of the rate was sent. */
  private long sampleSentAtNanos = Long.MIN_VALUE;

  /** When a path last lost a piece, and how long that piece had been in flight. */
  private long lostAtNanos = Long.MIN_VALUE;

  private long lostAgeNanos;

  /**
   * @param maxTimeoutNanos the longest timeout while no data is arriving
   * @param newEntries for a catch-up, the estimator of new entries on the same line; otherwise null
   */
  DeliveryEstimator(long reorderNanos, long maxTimeoutNanos, DeliveryEstimator newEntries) {
    this.newEntries = newEntries;
    this.reorderNanos = reorderNanos;
    this.maxTimeoutNanos = maxTimeoutNanos;
    this.rttNanos = initialRttNanos();
    this.rate = newEntries == null ? MIN_RATE : newEntries.rate;
  }

  /**
   * Takes a sample of the rate from a piece that has arrived.
   *
   * @param deliveredBefore the value of {@link #deliveredBytes} when the piece was sent
   * @param lateness the time that it took, as a multiple of its path's target delay
   * @param backlog whether entries are waiting for room in a window
   */
  void onDelivered(
      int bytes,
      long deliveredBefore,
      long tookNanos,
      double lateness,
      boolean backlog,
      long nowNanos) {
    deliveredBytes += bytes;
    double achieved =
        (double) (deliveredBytes - deliveredBefore) / Math.max(tookNanos, rttNanos / 2);
    rateAtNanos = nowNanos;
    sampleSentAtNanos = Math.max(sampleSentAtNanos, nowNanos - tookNanos);
    // A sender that has little to send learns nothing from a low rate (RFC 9002, section 7.8).
    if (lateness > SLOWDOWN_LATENESS) {
      rate = Math.max(MIN_RATE, achieved);
    } else if (achieved > rate || (lateness > 1 && backlog)) {
      rate = Math.max(MIN_RATE, rate + PathWindow.GAIN * (achieved - rate));
    }
  }

  /** Records the current round-trip time of the paths. */
  void onRtt(long nanos, long nowNanos) {
    // A catch-up may use too few paths to notice the queues that it shares with new entries.
    boolean shared = newEntries != null && newEntries.isRateCurrent(nowNanos);
    rttNanos =
        Math.min(ResendBackoff.MAX_NANOS, shared ? Math.max(nanos, newEntries.rttNanos) : nanos);
    if (deliveredBytes > 0) {
      double elapsed = Math.min(1, (double) (nowNanos - rttAtNanos) / PEAK_DECAY_NANOS);
      peakRttNanos = Math.max(rttNanos, (long) (peakRttNanos * (1 - elapsed)));
    }
    rttAtNanos = nowNanos;
  }

  /** Records that a piece was given up after the given time in flight. */
  void onLoss(long ageNanos, long nowNanos) {
    lostAtNanos = nowNanos;
    lostAgeNanos = ageNanos;
  }

  /** Records whether data is arriving at any receiver, so that missing entries may only be late. */
  void setBusy(boolean busy) {
    this.busy = busy;
  }

  boolean isBusy() {
    return busy;
  }

  /** Returns how long a small piece may take (RFC 9002, section 6.1.2). */
  long timeoutNanos() {
    long nanos = reorderNanos + TIMEOUT_ROUND_TRIPS * Math.max(rttNanos, peakRttNanos);
    return busy ? nanos : Math.min(maxTimeoutNanos, nanos);
  }

  /**
   * Returns how long another sender may need to give up a path. It has the same receivers, so it
   * needs as long as this sender is waiting, or has just waited.
   *
   * @param waitingNanos how long this sender's oldest piece has been in flight
   */
  long detectionNanos(long waitingNanos, long nowNanos) {
    long waitedNanos = lostAtNanos > nowNanos - timeoutNanos() ? lostAgeNanos : 0;
    return Math.max(timeoutNanos(), Math.max(waitedNanos, waitingNanos));
  }

  /**
   * Returns the time that is allowed for some bytes, or 0 while no data is arriving. A rate from
   * before the transfer says nothing, because the line may have slowed down (RFC 7661).
   *
   * @param factor how many times longer than on all of this sender's paths the transfer may take
   */
  long transferNanos(long bytes, double factor, long sinceNanos) {
    return allowedNanos(bytes, factor, isRateCurrent(sinceNanos));
  }

  /**
   * Like {@link #transferNanos}, for a transfer of which data keeps arriving. Only a piece that was
   * sent later can show that the line has not slowed down. Entries arrive with the rest of their
   * message, which the timeout does not cover on such a line, or on one with long queues.
   *
   * @param flightBytes all bytes in flight, including those that were sent later
   */
  long activeTransferNanos(long bytes, long flightBytes, double factor, long sinceNanos) {
    // A sender that is held up can send no later piece.
    boolean known = heldUp ? isRateCurrent(sinceNanos) : isRateConfirmed(sinceNanos);
    boolean covered = known && peakRttNanos < LONG_QUEUE_NANOS;
    long messageBytes = covered ? 0 : Math.min(BatchLimit.bytesAt(rate), flightBytes);
    // The lowest rate needs no further tolerance, which would only help a sender that trickles.
    return Math.max(
        allowedNanos(bytes, factor, known), allowedNanos(messageBytes, known ? factor : 1, known));
  }

  private long allowedNanos(long bytes, double factor, boolean rateKnown) {
    double limit = Math.max((double) ResendBackoff.MAX_NANOS, bytes / GIVE_UP_RATE);
    return busy ? (long) Math.min(limit, factor * bytes / (rateKnown ? rate : MIN_RATE)) : 0;
  }

  private boolean isRateCurrent(long sinceNanos) {
    return rateAtNanos > sinceNanos - rttNanos || isRateConfirmed(sinceNanos);
  }

  /** A stalled catch-up gets no samples, but new entries can show that the line is moving. */
  private boolean isRateConfirmed(long sinceNanos) {
    return sampleSentAtNanos > sinceNanos + rttNanos
        || (newEntries != null && newEntries.isRateConfirmed(sinceNanos));
  }

  /**
   * Records whether the send window keeps this sender from sending, although its paths have room.
   */
  void setHeldUp(boolean heldUp) {
    this.heldUp = heldUp;
  }

  /**
   * Returns the round-trip time with which one path counts. Pieces in flight count with their age.
   * If a shared line slows down, they all age together, the timeout grows, and none is lost.
   *
   * @param ageNanos how long its oldest piece has been in flight
   * @param queuedBytes its bytes in flight, or 0 if they cannot still be queued
   */
  long pathRttNanos(long measuredNanos, long ageNanos, long queuedBytes, long nowNanos) {
    // Without recent samples, a delay that has long ended would keep the timeout high.
    boolean stale = rateAtNanos < nowNanos - PEAK_DECAY_NANOS;
    return Math.max(
        stale ? Math.min(initialRttNanos(), measuredNanos) : measuredNanos,
        Math.min(ageNanos, (long) (queuedBytes / MIN_RATE)));
  }

  /** Returns the estimated rate in bytes per nanosecond. */
  double rate() {
    return rate;
  }

  long deliveredBytes() {
    return deliveredBytes;
  }

  long rttNanos() {
    return rttNanos;
  }

  long initialRttNanos() {
    return INITIAL_RTT_WINDOWS * reorderNanos;
  }

  long reorderNanos() {
    return reorderNanos;
  }
}
