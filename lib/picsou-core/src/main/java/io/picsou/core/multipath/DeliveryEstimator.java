package io.picsou.core.multipath;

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

  private final long reorderNanos;
  private final long maxTimeoutNanos;

  /** The round-trip time that all paths achieve, except for a stake of u. */
  private long rttNanos;

  /** Its decaying maximum, because pauses of overloaded machines recur. */
  private long peakRttNanos;

  private long rttAtNanos;

  /** The bytes per nanosecond that this sender has been able to deliver. */
  private double rate = MIN_RATE;

  private long rateAtNanos = Long.MIN_VALUE;
  private long deliveredBytes;
  private boolean busy;

  /** When a path last lost a piece, and how long that piece had been in flight. */
  private long lostAtNanos = Long.MIN_VALUE;

  private long lostAgeNanos;

  /**
   * @param maxTimeoutNanos the longest timeout while no data is arriving
   */
  DeliveryEstimator(long reorderNanos, long maxTimeoutNanos) {
    this.reorderNanos = reorderNanos;
    this.maxTimeoutNanos = maxTimeoutNanos;
    this.rttNanos = initialRttNanos();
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
    // A sender that has little to send learns nothing from a low rate (RFC 9002, section 7.8).
    if (lateness > SLOWDOWN_LATENESS) {
      rate = Math.max(MIN_RATE, achieved);
    } else if (achieved > rate || (lateness > 1 && backlog)) {
      rate = Math.max(MIN_RATE, rate + PathWindow.GAIN * (achieved - rate));
    }
  }

  /** Records the current round-trip time of the paths. */
  void onRtt(long nanos, long nowNanos) {
    rttNanos = Math.min(Backoff.MAX_NANOS, nanos);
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
    boolean current = rateAtNanos > sinceNanos - rttNanos;
    double limit = Math.max((double) Backoff.MAX_NANOS, bytes / GIVE_UP_RATE);
    return busy ? (long) Math.min(limit, factor * bytes / (current ? rate : MIN_RATE)) : 0;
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
