package io.picsou.connect.sink.internal.topic;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sparse index of a topic: at which offsets some of the sequences were seen. It never has more
 * than {@link #MAX_POINTS}: when it is full, every second point goes and the stride doubles. It
 * also knows exactly where the last readings ended, because most go on there.
 */
public final class OffsetIndex {
  static final int MAX_POINTS = 4096;

  private static final long FIRST_STRIDE = 256;

  /** Receivers that are given old entries by turns go on at so many places. */
  private static final int MAX_ENDS = 64;

  private final TreeMap<Long, Long> points = new TreeMap<>();

  /** From the oldest to the newest. */
  private final Map<Long, Long> ends =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
          return size() > MAX_ENDS;
        }
      };

  private long stride = FIRST_STRIDE;

  /** The last sequence that was not passed over at once, which most are; it has a point near it. */
  private long latest = Long.MIN_VALUE / 2;

  /** Takes in where a sequence was seen; may keep it. */
  public void add(long sequence, long offset) {
    if (sequence >= latest && sequence - latest < stride) {
      return;
    }
    latest = sequence;
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    if (below != null && sequence - below.getKey() < stride) {
      return;
    }
    points.put(sequence, offset);
    if (points.size() > MAX_POINTS) {
      stride *= 2;
      thin();
    }
  }

  private void thin() {
    boolean odd = false;
    for (var each = points.entrySet().iterator(); each.hasNext(); odd = !odd) {
      each.next();
      if (odd) {
        each.remove();
      }
    }
  }

  /** Whether something at or before a sequence was seen. */
  public boolean reaches(long sequence) {
    return points.floorKey(sequence) != null;
  }

  /**
   * An offset at or before that of a sequence, as far as is known. If nothing before the sequence
   * was seen, a guess: the records between may take up more offsets than sequences.
   *
   * @param spread how many offsets to suppose per sequence beyond what was seen; at least 1
   */
  public long before(long sequence, long spread) {
    Map.Entry<Long, Long> below = points.floorEntry(sequence);
    if (below != null) {
      return below.getValue();
    }
    Map.Entry<Long, Long> lowest = points.firstEntry();
    long entries = lowest.getKey() - sequence; // over a gap it may be any number
    return entries > lowest.getValue() / spread ? 0 : lowest.getValue() - spread * entries;
  }

  /** A reading has ended before a sequence, which comes at an offset or behind it. */
  public void ended(long sequence, long offset) {
    ends.put(sequence, offset);
  }

  /**
   * Where to go on before a sequence if a reading has ended there; null otherwise, or next time.
   */
  public Long takeEnd(long sequence) {
    return ends.remove(sequence);
  }

  int size() {
    return points.size();
  }
}
