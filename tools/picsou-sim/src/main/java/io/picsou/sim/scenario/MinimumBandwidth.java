package io.picsou.sim.scenario;

import io.picsou.core.entry.EntryCodec;
import io.picsou.core.protocol.LinkOptions;
import java.util.List;

/**
 * Computes the bandwidth that a history needs if its copies are counted exactly. Entries that wait
 * in one queue for long look lost to a receiver that gets later ones by another path, so each queue
 * must stay well below the minimum reordering window.
 */
final class MinimumBandwidth {
  /**
   * Each queue may take the minimum reordering window divided by this number. There are four queues
   * on the way to the last receiver, two outgoing and two incoming. Read lag takes another quarter
   * of the window, and jitter a quarter on each hop.
   */
  static final int WINDOW_DIVISOR = 16;

  /** The approximate bandwidth that acknowledgments alone need. */
  static final long MIN_BITS = 100_000_000;

  /** The overhead of an entry that is sent alone, excluding the φ-list. */
  private static final int ENVELOPE_BYTES = 64;

  private MinimumBandwidth() {}

  /**
   * The least bandwidth, in bits per second, that keeps queues short enough.
   *
   * @param copies how often one entry passes through the same queue at most
   */
  static long bitsPerSecond(Workload workload, LinkOptions options, int copies) {
    long window = options.minReorderWindow().toNanos();
    long entryBytes =
        (long) EntryCodec.OVERHEAD_BYTES + workload.maxBytes() + ENVELOPE_BYTES + options.phi() / 8;
    double bits = 8.0 * copies * entryBytes * maxEntriesWithin(workload.bursts(), window);
    return Math.max(MIN_BITS, (long) (bits * WINDOW_DIVISOR * 1e9 / window));
  }

  /**
   * Returns the maximum number of entries that are committed within any period of the given length.
   */
  private static long maxEntriesWithin(List<Workload.Burst> bursts, long nanos) {
    long most = 0;
    for (Workload.Burst first : bursts) {
      long from = first.atNanos();
      most =
          Math.max(
              most,
              bursts.stream()
                  .filter(burst -> burst.atNanos() >= from && burst.atNanos() - from < nanos)
                  .mapToLong(Workload.Burst::entries)
                  .sum());
    }
    return most;
  }
}
