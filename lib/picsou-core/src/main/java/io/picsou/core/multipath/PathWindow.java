package io.picsou.core.multipath;

/**
 * The congestion window and round-trip time of one path (docs/protocol.md, section 6, rule 1). The
 * window is what the path delivers within a target delay. Like LEDBAT (RFC 6817), it reacts to
 * queueing delay, because TCP hides packet loss.
 */
final class PathWindow {
  static final int MIN_BYTES = 8 << 10;
  static final int INITIAL_BYTES = 32 << 10;
  static final int PIECES_PER_WINDOW = 4;

  /** The window grows by at most this factor per round trip. */
  static final double MAX_GROWTH = 3;

  /** The target delay is this multiple of the minimum round-trip time, plus a margin. */
  static final double TARGET_ROUND_TRIPS = 1.5;

  /** The weight of a new sample in a moving average. */
  static final double GAIN = 0.25;

  private long bytes = INITIAL_BYTES;
  private long inFlightBytes;
  private long burstBytes;
  private long minRttNanos = Long.MAX_VALUE;
  private long rttNanos;

  PathWindow(long initialRttNanos) {
    this.rttNanos = initialRttNanos;
  }

  /**
   * The second half of the window is paced (RFC 9002, section 7.7). The transport merges a burst
   * into one message, and a whole window in one message would idle the path for a round trip.
   */
  boolean hasRoom() {
    return inFlightBytes < bytes / 2 || (inFlightBytes < bytes && burstBytes < pieceBytes());
  }

  /** Returns whether only the current burst keeps the window from having room. */
  boolean isPaced() {
    return inFlightBytes < bytes && !hasRoom();
  }

  void endBurst() {
    burstBytes = 0;
  }

  long pieceBytes() {
    return bytes / PIECES_PER_WINDOW;
  }

  void onSent(int size) {
    inFlightBytes += size;
    burstBytes += size;
  }

  /**
   * Adapts the window to the time that a piece took.
   *
   * @param flightBytes the bytes that were in flight after it was sent
   * @param marginNanos the part of the target delay that does not depend on the path
   * @return the time that the piece took, as a multiple of the target delay
   */
  double resize(long flightBytes, long sampleNanos, long marginNanos) {
    // A delay that the smallest window does not remove belongs to the path (RFC 9002, section 5.2).
    minRttNanos = bytes <= MIN_BYTES ? sampleNanos : Math.min(minRttNanos, sampleNanos);
    double factor = (TARGET_ROUND_TRIPS * minRttNanos + marginNanos) / sampleNanos;
    // The first piece of a burst has little before it, so its delay says little about the capacity.
    long loadBytes = factor < 1 ? Math.max(flightBytes, inFlightBytes) : flightBytes;
    long fitting = Math.max(MIN_BYTES, (long) (loadBytes * Math.min(MAX_GROWTH, factor)));
    bytes = factor < 1 ? Math.min(bytes, fitting) : Math.max(bytes, fitting);
    return 1 / factor;
  }

  /** The estimate rises at once, and falls over several round trips. */
  void onRttSample(long sampleNanos, double shareOfFlight) {
    rttNanos =
        Math.max(sampleNanos, rttNanos + (long) (GAIN * shareOfFlight * (sampleNanos - rttNanos)));
  }

  /** Gives up all bytes in flight, and restarts from the minimum (RFC 9002, section 7.6). */
  void onLoss(long waitedNanos) {
    // If most paths fail, this makes the timeout grow.
    rttNanos = Math.max(rttNanos, waitedNanos);
    inFlightBytes = 0;
    bytes = MIN_BYTES;
  }

  void onRemoved(int size) {
    inFlightBytes -= size;
  }

  void collapse() {
    bytes = MIN_BYTES;
  }

  /** Returns the minimum round-trip time, or 0 before the first sample. */
  long minRttNanos() {
    return isMeasured() ? minRttNanos : 0;
  }

  /** Adopts the lowest sample of any path, as long as this one has none of its own. */
  void assumeRtt(long sampleNanos) {
    if (!isMeasured()) {
      rttNanos = Math.min(rttNanos, sampleNanos);
    }
  }

  boolean isMeasured() {
    return minRttNanos != Long.MAX_VALUE;
  }

  long rttNanos() {
    return rttNanos;
  }

  long bytes() {
    return bytes;
  }

  long inFlightBytes() {
    return inFlightBytes;
  }
}
