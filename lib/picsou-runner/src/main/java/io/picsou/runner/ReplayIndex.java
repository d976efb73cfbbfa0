package io.picsou.runner;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * From where a source reads some records of a topic again, so that nobody has to read a long log
 * from its beginning for its last entries. It knows few places that are spread over the topic, and
 * those where readers stopped last, because these mostly go on there. Thread-safe.
 */
final class ReplayIndex {
  /** The beginning of every topic. */
  private static final Position BEGINNING = new Position(0, null, null);

  private static final int MOST_SPREAD = 4096;
  private static final int MOST_ENDS = 64;

  private final TreeMap<Long, Position> spread = new TreeMap<>();
  private final Deque<Position> ends = new ArrayDeque<>();
  private long stride = 256;

  /**
   * One place.
   *
   * @param next the topic's offset of the record that comes next
   * @param partition of the source, as its records name it; null at the beginning
   * @param offset with which the source goes on; null at the beginning
   */
  record Position(long next, Map<String, ?> partition, Map<String, ?> offset) {
    /** The place behind a record. */
    static Position behind(SourceRecord record, long next) {
      return new Position(next, record.sourcePartition(), record.sourceOffset());
    }
  }

  /** A record has been written or read; remembers the place behind it if it knows none near it. */
  synchronized void passed(Position place) {
    Long below = spread.floorKey(place.next());
    if (below != null && place.next() - below < stride) {
      return;
    }
    spread.put(place.next(), place);
    if (spread.size() > MOST_SPREAD) {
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

  /** A reader stops here. */
  synchronized void ended(Position place) {
    ends.removeIf(each -> each.next() == place.next());
    ends.addLast(place);
    if (ends.size() > MOST_ENDS) {
      ends.removeFirst();
    }
  }

  /** The last known place at or before a record. */
  synchronized Position before(long next) {
    Map.Entry<Long, Position> below = spread.floorEntry(next);
    Position best = below == null ? BEGINNING : below.getValue();
    for (Position end : ends) {
      best = end.next() <= next && end.next() > best.next() ? end : best;
    }
    return best;
  }

  /** How many places it remembers. */
  synchronized int size() {
    return spread.size() + ends.size();
  }
}
