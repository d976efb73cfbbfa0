package io.picsou.core.pace;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Which senders a receiver has heard of lately: that they transmit anything, whether it was here
 * already or not (docs/protocol.md, section 6, "Dead paths"). Not thread-safe.
 */
public final class SenderActivityTracker {
  /**
   * What is longer ago is forgotten. Acknowledgments may be late or lost for most of that, or who
   * is heard now and then would seem not to be.
   */
  static final long EXPIRY_NANOS = 1_000_000_000;

  private final Map<Integer, Long> lastNanos = new HashMap<>();

  public void onData(int sender, long nowNanos) {
    lastNanos.put(sender, nowNanos);
  }

  /** One bit for every sender, as {@link BitSet#toLongArray} has them. */
  public long[] activeSenders(long nowNanos) {
    lastNanos.values().removeIf(last -> nowNanos - last >= EXPIRY_NANOS);
    BitSet active = new BitSet();
    lastNanos.keySet().forEach(active::set);
    return active.toLongArray();
  }
}
