package io.picsou.runner;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * A sparse index from topic offsets to source offsets, so that a replay need not read a long log
 * from its start. It holds a bounded number of positions that are spread over the topic. It also
 * holds the positions at which recent replays stopped, because the next one usually resumes there.
 * Thread-safe.
 */
final class ReplayIndex {
  /** The beginning of every topic. */
  static final Position BEGINNING = new Position(0, null, null);

  private static final int MAX_SPREAD = 4096;
  private static final int MAX_ENDS = 64;

  private final TreeMap<Long, Position> spread = new TreeMap<>();
  private final Deque<Position> ends = new ArrayDeque<>();
  private long stride = 256;
  private Position newest = BEGINNING;
  private long earliest;

  /**
   * A position in both the topic and the source.
   *
   * @param next the topic offset of the next record
   * @param partition the source partition; null at the start of the topic
   * @param offset the source offset after which the source resumes; null at the start of the topic
   */
  record Position(long next, Map<String, ?> partition, Map<String, ?> offset) {
    /** Returns the position after a record. */
    static Position after(SourceRecord record, long next) {
      return new Position(next, record.sourcePartition(), record.sourceOffset());
    }
  }

  /**
   * Adds the position after a record that was written or read, unless a position shortly before it
   * is already known.
   */
  synchronized void passed(Position position) {
    if (position.next() > newest.next()) {
      newest = position;
    }
    Long below = spread.floorKey(position.next());
    if (below != null && position.next() - below < stride) {
      return;
    }
    spread.put(position.next(), position);
    if (spread.size() > MAX_SPREAD) {
      stride *= 2;
      thin();
    }
  }

  private void thin() {
    long kept = -stride;
    for (Iterator<Long> each = spread.keySet().iterator(); each.hasNext(); ) {
      long next = each.next();
      if (next - kept < stride) {
        each.remove();
      } else {
        kept = next;
      }
    }
  }

  /** Adds the position at which a replay stopped. */
  synchronized void ended(Position position) {
    ends.removeIf(each -> each.next() == position.next());
    ends.addLast(position);
    if (ends.size() > MAX_ENDS) {
      ends.removeFirst();
    }
  }

  /** Returns the last known position at or before a topic offset. */
  synchronized Position before(long next) {
    Map.Entry<Long, Position> below = spread.floorEntry(next);
    Position best = below == null ? BEGINNING : below.getValue();
    for (Position end : ends) {
      if (end.next() <= next && end.next() > best.next()) {
        best = end;
      }
    }
    return best;
  }

  /** Returns a known position after a topic offset, or the newest one if there is none. */
  synchronized Position after(long next) {
    Map.Entry<Long, Position> above = spread.higherEntry(next);
    return above == null ? newest : above.getValue();
  }

  synchronized Position newest() {
    return newest;
  }

  /** Returns whether a recent replay has stopped at a position. */
  synchronized boolean isEnd(Position position) {
    return ends.contains(position);
  }

  /** Records that the source no longer has the records before a topic offset. */
  synchronized void deletedBefore(long offset) {
    earliest = Math.max(earliest, offset);
  }

  /** Returns the lowest offset that is not known to be deleted. */
  synchronized long earliest() {
    return earliest;
  }

  /** Returns the number of known positions. */
  synchronized int size() {
    return spread.size() + ends.size();
  }
}
