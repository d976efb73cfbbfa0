package io.picsou.connect.sink.internal.topic;

import java.util.Map;
import java.util.TreeMap;

/**
 * A sparse index from sequence numbers to offsets. It holds at most {@link #MAX_POINTS} points:
 * when it is full, it drops every second point and doubles the stride.
 */
final class OffsetIndex {
  static final int MAX_POINTS = 4096;

  private static final long FIRST_STRIDE = 256;

  private final TreeMap<Long, Long> points = new TreeMap<>();

  private long stride = FIRST_STRIDE;

  /**
   * A sequence number that has a point nearby. It lets most calls of {@link #add} skip the lookup.
   */
  private long latest = Long.MIN_VALUE / 2;

  /** Adds a point, unless there is one less than a stride before it, or the record is a repeat. */
  void add(long sequence, long offset) {
    if (sequence >= latest && sequence - latest < stride) {
      return;
    }
    latest = sequence;
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    if (below != null && sequence - below.getKey() < stride) {
      return;
    }
    Map.Entry<Long, Long> above = points.higherEntry(sequence);
    if (above != null && above.getValue() < offset) {
      return;
    }
    points.put(sequence, offset);
    if (points.size() > MAX_POINTS) {
      stride *= 2;
      dropEverySecondPoint();
    }
  }

  private void dropEverySecondPoint() {
    boolean odd = false;
    for (var each = points.entrySet().iterator(); each.hasNext(); odd = !odd) {
      each.next();
      if (odd) {
        each.remove();
      }
    }
  }

  /** Returns true if the index has a point at or before the sequence number. */
  boolean covers(long sequence) {
    return points.floorKey(sequence) != null;
  }

  /**
   * Returns an offset at or before the entry with the given sequence number. If the index has no
   * earlier point, the result is an estimate that may be too high, because records can use more
   * offsets than sequence numbers.
   */
  long offsetAtOrBefore(long sequence) {
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    if (below != null) {
      return below.getValue();
    }
    Map.Entry<Long, Long> lowest = points.firstEntry();
    return Math.max(0, lowest.getValue() - (lowest.getKey() - sequence));
  }

  int size() {
    return points.size();
  }
}
