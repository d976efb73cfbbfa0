package io.picsou.connect.source.internal.link;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Up to which sequence every entry is durable, when that is reported record by record and not
 * always in order: a record that a transformation drops overtakes those that are still on their
 * way. Thread-safe.
 */
public final class DurablePrefix {
  /** Ranges beyond the prefix, first to last; none touch. As many as entries are on their way. */
  private final TreeMap<Long, Long> beyond = new TreeMap<>();

  /** The first sequence of records on their way that stand for several, by their last. */
  private final Map<Long, Long> wide = new HashMap<>();

  private long prefix;
  private long expected;

  /** Everything up to a sequence is durable. */
  public DurablePrefix(long prefix) {
    this.prefix = prefix;
    this.expected = prefix;
  }

  /** Everything up to here is durable. */
  public synchronized long prefix() {
    return prefix;
  }

  /**
   * The next record is on its way. It stands for all sequences behind those of the one before:
   * either it has these entries, or they are gone.
   *
   * @param last the sequence of its last entry
   */
  public synchronized void expect(long last) {
    if (last > expected + 1) {
      wide.put(last, expected + 1);
    }
    expected = last;
  }

  /**
   * Takes in that a record is durable; returns up to where all entries are now.
   *
   * @param last the sequence of its last entry
   */
  public synchronized long add(long last) {
    Long several = wide.isEmpty() ? null : wide.remove(last);
    long first = several == null ? last : several;
    if (first == prefix + 1) {
      Long next = beyond.isEmpty() ? null : beyond.remove(last + 1);
      prefix = next == null ? last : next;
    } else if (first > prefix) {
      insert(first, last);
    }
    return prefix;
  }

  private void insert(long first, long last) {
    Map.Entry<Long, Long> below = beyond.floorEntry(first);
    if (below != null && below.getValue() >= last) {
      return;
    }
    long start = below != null && below.getValue() == first - 1 ? below.getKey() : first;
    Long next = beyond.remove(last + 1);
    beyond.put(start, next == null ? last : next);
  }
}
