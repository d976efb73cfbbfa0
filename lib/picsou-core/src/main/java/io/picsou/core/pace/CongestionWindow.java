package io.picsou.core.pace;

import io.picsou.core.protocol.LinkOptions;

/**
 * How many bytes a sender may have in flight: sent by any sender, and not QUACKed yet
 * (docs/protocol.md, section 6, "The congestion window"). It grows while entries are QUACKed in
 * time and shrinks while they are late, because longer queues make nothing faster and late entries
 * look lost. Not thread-safe.
 */
public final class CongestionWindow {
  /** The shortest window. */
  static final long FLOOR_BYTES = 1 << 20;

  /** The window changes by this part of the bytes that are QUACKed. */
  static final int CHANGE_DIVISOR = 4;

  /** Entries are in time within so many acknowledgment rounds and so many path delays. */
  static final int DELAY_FACTOR = 4;

  /** So many rounds count even if they take longer than the reordering window. */
  static final int MIN_ROUNDS = 2;

  /** How often the path delay is measured anew: the path may have become longer. */
  static final long PERIOD_NANOS = 10_000_000_000L;

  /** The window has room for so many runs of every sender, or receivers sit idle. */
  static final int RUNS_PER_SENDER = 3;

  /** Such runs take at most this part of the configured window. */
  static final int RUNS_DIVISOR = 2;

  /** The usual size of a run is an average of about so many. */
  static final int AVERAGED_RUNS = 16;

  private static final long UNKNOWN = Long.MAX_VALUE;

  private final int senders;
  private final long maxBytes;

  /** How long a receiver takes to acknowledge to every sender. */
  private final long roundNanos;

  private final long roundsNanos;

  /** What the window has beyond its floor. */
  private long grownBytes;

  private double averageRunBytes;
  private long minDelayNanos = UNKNOWN;
  private long previousMinDelayNanos = UNKNOWN;
  private boolean started;
  private long periodEndNanos;

  /**
   * @param senders how many senders share the stream, and hear from each receiver in turn
   */
  public CongestionWindow(int senders, LinkOptions options) {
    this.senders = senders;
    this.maxBytes = options.sendWindowBytes();
    this.roundNanos = senders * options.ackInterval().toNanos();
    long reorderNanos = options.minReorderWindow().toNanos();
    this.roundsNanos =
        Math.max(MIN_ROUNDS * roundNanos, Math.min(DELAY_FACTOR * roundNanos, reorderNanos));
  }

  /** The window now. */
  public long bytes() {
    long runs =
        (long) Math.min(maxBytes / RUNS_DIVISOR, RUNS_PER_SENDER * senders * averageRunBytes);
    return Math.min(maxBytes, Math.max(runs, FLOOR_BYTES + grownBytes));
  }

  /** Entries were offered together. */
  public void onOffered(long bytes) {
    averageRunBytes =
        averageRunBytes == 0 ? bytes : averageRunBytes + (bytes - averageRunBytes) / AVERAGED_RUNS;
  }

  /** Entries that were offered together are QUACKed. */
  public void onQuacked(long bytes, long offeredAtNanos, long nowNanos) {
    long delayNanos = nowNanos - offeredAtNanos;
    if (!started || nowNanos - periodEndNanos >= 0) {
      started = true;
      periodEndNanos = nowNanos + PERIOD_NANOS;
      previousMinDelayNanos = minDelayNanos;
      minDelayNanos = UNKNOWN;
    }
    if (2 * bytes >= averageRunBytes) { // a short run would make whole turns look late
      minDelayNanos = Math.min(minDelayNanos, delayNanos);
    }
    long change = (delayNanos <= allowedNanos() ? bytes : -bytes) / CHANGE_DIVISOR;
    grownBytes = Math.max(0, Math.min(maxBytes, grownBytes + change));
  }

  /** Entries that take no longer are in time. */
  long allowedNanos() {
    long minDelay = Math.min(minDelayNanos, previousMinDelayNanos);
    long pathNanos = minDelay == UNKNOWN ? 0 : Math.max(0, minDelay - roundNanos);
    return roundsNanos + DELAY_FACTOR * pathNanos;
  }
}
