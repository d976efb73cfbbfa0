package io.picsou.connect.sink.internal.topic;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sparse index from sequence numbers to offsets. It holds at most {@link #MAX_POINTS} points:
 * when it is full, it drops every second point and doubles the stride.
 *
 * <p>It also stores the exact offsets at which recent replays ended, because most replays continue
 * an earlier one.
 */
public final class OffsetIndex {
  static final int MAX_POINTS = 4096;

  private static final long FIRST_STRIDE = 256;

  /** Each receiver that is catching up needs one resume offset. */
  private static final int MAX_RESUME_OFFSETS = 64;

  private final TreeMap<Long, Long> points = new TreeMap<>();

  /** By sequence number, in insertion order. */
  private final Map<Long, Long> resumeOffsets =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
          return size() > MAX_RESUME_OFFSETS;
        }
      };

  private long stride = FIRST_STRIDE;

  /**
   * A sequence number that has a point nearby. It lets most calls of {@link #add} skip the lookup.
   */
  private long latest = Long.MIN_VALUE / 2;

  /** Adds a point, unless there is one less than a stride before it, or the record is a repeat. */
  public void add(long sequence, long offset) {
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
  public boolean covers(long sequence) {
    return points.floorKey(sequence) != null;
  }

  /**
   * Returns an offset at or before the entry with the given sequence number. If the index has no
   * earlier point, the result is an estimate that may be too high, because records can use more
   * offsets than sequence numbers.
   *
   * @param offsetsPerEntry how many offsets the estimate assumes for each entry; at least 1
   */
  public long offsetAtOrBefore(long sequence, long offsetsPerEntry) {
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    if (below != null) {
      return below.getValue();
    }
    Map.Entry<Long, Long> lowest = points.firstEntry();
    // Across a gap, this can be large enough to overflow the product.
    long entries = lowest.getKey() - sequence;
    return entries > lowest.getValue() / offsetsPerEntry
        ? 0
        : lowest.getValue() - offsetsPerEntry * entries;
  }

  /** Records that a replay stopped before the given entry, which is at or after the offset. */
  public void putResumeOffset(long sequence, long offset) {
    resumeOffsets.put(sequence, offset);
  }

  /** Removes and returns the offset at which a replay stopped before this entry, or null. */
  public Long removeResumeOffset(long sequence) {
    return resumeOffsets.remove(sequence);
  }

  int size() {
    return points.size();
  }
}
