package io.picsou.core.baseline;

import io.picsou.core.protocol.LinkOptions;

/**
 * A delay-based limit on the bytes that a baseline strategy has sent and that are not QUACKed yet.
 * It grows while entries are QUACKed in time, and shrinks while they are late. Longer queues would
 * add no throughput, and would make late entries look lost. Not thread-safe.
 */
final class CongestionWindow {
  /** The minimum window, unless the configured send window is smaller. */
  static final long FLOOR_BYTES = 1 << 20;

  /** The window changes by the QUACKed bytes divided by this number. */
  static final int CHANGE_DIVISOR = 4;

  /**
   * An entry is in time if it is QUACKed within this many acknowledgment rounds plus this many path
   * delays.
   */
  static final int DELAY_FACTOR = 4;

  /** This many rounds are allowed even if they take longer than the reordering window. */
  static final int MIN_ROUNDS = 2;

  /** How often the minimum delay is measured again, because the path may have become slower. */
  static final long PERIOD_NANOS = 10_000_000_000L;

  /**
   * The window has room for this many runs from every sender. Otherwise receivers would sit idle.
   */
  static final int RUNS_PER_SENDER = 3;

  /** The room for those runs is at most the configured send window divided by this number. */
  static final int RUNS_DIVISOR = 2;

  /** The approximate number of runs in the moving average of their size. */
  static final int AVERAGED_RUNS = 16;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final int senders;
  private final long maxBytes;

  /** How long a receiver takes to acknowledge to every sender. */
  private final long roundNanos;

  private final long roundsNanos;

  /** The size of the window above {@link #FLOOR_BYTES}. */
  private long grownBytes;

  private double averageRunBytes;
  private long minDelayNanos = UNKNOWN;
  private long previousMinDelayNanos = UNKNOWN;
  private boolean started;
  private long periodEndNanos;

  /**
   * @param senders the number of senders, to which each receiver acknowledges in rotation
   */
  CongestionWindow(int senders, LinkOptions options) {
    this.senders = senders;
    this.maxBytes = options.sendWindowBytes();
    this.roundNanos = senders * options.ackInterval().toNanos();
    long reorderNanos = options.minReorderWindow().toNanos();
    this.roundsNanos =
        Math.max(MIN_ROUNDS * roundNanos, Math.min(DELAY_FACTOR * roundNanos, reorderNanos));
  }

  /** Returns the current size of the window. */
  long bytes() {
    long runs =
        Math.min(maxBytes / RUNS_DIVISOR, (long) (averageRunBytes * RUNS_PER_SENDER * senders));
    return Math.min(maxBytes, Math.max(runs, FLOOR_BYTES + grownBytes));
  }

  /** Updates the average run size. */
  void onOffered(long bytes) {
    averageRunBytes =
        averageRunBytes == 0 ? bytes : averageRunBytes + (bytes - averageRunBytes) / AVERAGED_RUNS;
  }

  /** Grows or shrinks the window, depending on how long a run took to be QUACKed. */
  void onQuacked(long bytes, long offeredAtNanos, long nowNanos) {
    long delayNanos = nowNanos - offeredAtNanos;
    if (!started || nowNanos - periodEndNanos >= 0) {
      started = true;
      periodEndNanos = nowNanos + PERIOD_NANOS;
      previousMinDelayNanos = minDelayNanos;
      minDelayNanos = UNKNOWN;
    }
    // Short runs are not measured, because their low delay would make full stripes look late.
    if (2 * bytes >= averageRunBytes) {
      minDelayNanos = Math.min(minDelayNanos, delayNanos);
    }
    long change = (delayNanos <= allowedNanos() ? bytes : -bytes) / CHANGE_DIVISOR;
    grownBytes = Math.max(0, Math.min(maxBytes, grownBytes + change));
  }

  /** Returns the longest delay that still counts as in time. */
  long allowedNanos() {
    long minDelay = Math.min(minDelayNanos, previousMinDelayNanos);
    long pathNanos = minDelay == UNKNOWN ? 0 : Math.max(0, minDelay - roundNanos);
    return roundsNanos + DELAY_FACTOR * pathNanos;
  }
}
