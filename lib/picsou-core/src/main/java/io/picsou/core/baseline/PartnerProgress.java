package io.picsou.core.baseline;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks up to which entry a one-shot receiver has everything from one sender. Each frame names the
 * last entry of that sender's previous frame, which reveals gaps.
 */
final class PartnerProgress {
  /** The ends of frames that arrived out of order, keyed by the entry that precedes them. */
  private final TreeMap<Long, Long> early = new TreeMap<>();

  private long complete;

  PartnerProgress(long delivered) {
    complete = delivered;
  }

  /**
   * Records a frame that ends at {@code last} and directly follows the sender's entry {@code
   * previous}.
   */
  void arrived(long previous, long last) {
    early.merge(previous, last, Math::max);
    advance();
  }

  /** Stops waiting for entries up to this one. */
  void skip(long upTo) {
    complete = Math.max(complete, upTo);
    advance();
  }

  /** All of the sender's entries up to this one have arrived or were skipped. */
  long complete() {
    return complete;
  }

  private void advance() {
    for (Map.Entry<Long, Long> next = early.floorEntry(complete);
        next != null;
        next = early.floorEntry(complete)) {
      complete = Math.max(complete, next.getValue());
      early.remove(next.getKey());
    }
  }
}
