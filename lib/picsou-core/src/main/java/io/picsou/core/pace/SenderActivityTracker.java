package io.picsou.core.pace;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks which senders have recently sent entries to this receiver, including duplicates.
 * Acknowledgments report them, so that senders can detect dead paths (docs/protocol.md, section 6).
 * Not thread-safe.
 */
public final class SenderActivityTracker {
  /**
   * How long a sender counts as active. It is long because acknowledgments may be late or lost, and
   * a sender that rarely sends must not look dead.
   */
  static final long EXPIRY_NANOS = 1_000_000_000;

  private final Map<Integer, Long> lastNanos = new HashMap<>();

  public void onData(int sender, long nowNanos) {
    lastNanos.put(sender, nowNanos);
  }

  /** Returns one bit per sender, in the format of {@link BitSet#toLongArray}. */
  public long[] activeSenders(long nowNanos) {
    lastNanos.values().removeIf(last -> nowNanos - last >= EXPIRY_NANOS);
    BitSet active = new BitSet();
    lastNanos.keySet().forEach(active::set);
    return active.toLongArray();
  }
}
