package io.picsou.core.cluster;

/**
 * The fault thresholds of a cluster in the UpRight model, measured in stake (docs/protocol.md,
 * section 2).
 *
 * @param u the most stake that may fail in any way while the cluster stays live
 * @param r the most stake that may be Byzantine while the cluster stays safe. It may exceed u: two
 *     senders with u = 0 and r = 1 stop where their logs differ
 */
public record Thresholds(long u, long r) {
  public Thresholds {
    if (u < 0 || r < 0) {
      throw new IllegalArgumentException("u=" + u + ", r=" + r + ": neither may be negative");
    }
  }

  /** Crash faults only: r = 0, u = ⌊(total-1)/2⌋. */
  public static Thresholds crash(long totalStake) {
    return new Thresholds((totalStake - 1) / 2, 0);
  }

  /** Byzantine faults: u = r = ⌊(total-1)/3⌋. */
  public static Thresholds byzantine(long totalStake) {
    return new Thresholds((totalStake - 1) / 3, (totalStake - 1) / 3);
  }
}
