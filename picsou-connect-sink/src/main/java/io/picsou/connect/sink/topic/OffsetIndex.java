package io.picsou.connect.sink.topic;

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

  /** The most entries that one offset is known to hold. It is 1 unless records are packed. */
  private int entriesPerOffset = 1;

  /** Records that one offset holds this many entries. */
  void onPackedRecord(int entries) {
    entriesPerOffset = Math.max(entriesPerOffset, entries);
  }

  /** Returns the fewest offsets that can hold this many entries, judging by the records so far. */
  long offsetsFor(long entries) {
    return -Math.floorDiv(-entries, entriesPerOffset);
  }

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
   * Returns an offset from which to look for an entry. It is at or shortly before the entry if the
   * index has a point nearby. Otherwise it can be wrong in either direction, because a packed
   * record holds many entries, and transaction markers and repeats use offsets without adding any.
   */
  long estimate(long sequence) {
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    Map.Entry<Long, Long> above = points.higherEntry(sequence);
    if (below == null) {
      return Math.max(0, above.getValue() - offsetsFor(above.getKey() - sequence));
    }
    long ahead = sequence - stride - below.getKey();
    if (above == null || ahead <= 0) {
      return below.getValue();
    }
    long offsets = Math.max(0, above.getValue() - below.getValue());
    return below.getValue() + (long) ((double) offsets * ahead / (above.getKey() - below.getKey()));
  }

  int size() {
    return points.size();
  }
}
