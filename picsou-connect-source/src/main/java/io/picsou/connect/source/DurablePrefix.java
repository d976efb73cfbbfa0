package io.picsou.connect.source;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the highest sequence number up to which all entries are durable. Records are reported
 * individually and not always in order: one that a transformation drops overtakes those in flight.
 * Thread-safe.
 */
final class DurablePrefix {
  /**
   * Durable ranges above the prefix, from first to last entry. They are never adjacent, and their
   * number is bounded by the records in flight.
   */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  /** For each record in flight that covers several sequence numbers, maps the last to the first. */
  private final Map<Long, Long> firstByLast = new HashMap<>();

  private long prefix;
  private long expected;

  /**
   * @param prefix all entries up to this one are already durable
   */
  DurablePrefix(long prefix) {
    this.prefix = prefix;
    this.expected = prefix;
  }

  /** Returns the sequence number up to which all entries are durable. */
  synchronized long prefix() {
    return prefix;
  }

  /**
   * Registers the next record in flight. It covers all sequence numbers after the previous record:
   * those of its entries, and those of any gap before it.
   *
   * @param last the sequence number of its last entry
   */
  synchronized void expect(long last) {
    if (last > expected + 1) {
      firstByLast.put(last, expected + 1);
    }
    expected = last;
  }

  /**
   * Marks a record as durable, and returns the new prefix.
   *
   * @param last the sequence number of its last entry
   */
  synchronized long add(long last) {
    Long knownFirst = firstByLast.isEmpty() ? null : firstByLast.remove(last);
    long first = knownFirst == null ? last : knownFirst;
    if (first == prefix + 1) {
      Long next = ranges.isEmpty() ? null : ranges.remove(last + 1);
      prefix = next == null ? last : next;
    } else if (first > prefix) {
      insert(first, last);
    }
    return prefix;
  }

  private void insert(long first, long last) {
    Map.Entry<Long, Long> below = ranges.floorEntry(first);
    if (below != null && below.getValue() >= last) {
      return;
    }
    long start = below != null && below.getValue() == first - 1 ? below.getKey() : first;
    Long next = ranges.remove(last + 1);
    ranges.put(start, next == null ? last : next);
  }
}
