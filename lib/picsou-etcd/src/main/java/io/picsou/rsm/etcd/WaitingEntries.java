package io.picsou.rsm.etcd;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The changes of entries that will share the next transaction. Not thread-safe. */
final class WaitingEntries {
  private final int maxBytes;

  /** Only those that change something. */
  private final NavigableMap<Long, Changes> entries = new TreeMap<>();

  private Changes all = new Changes();

  WaitingEntries(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** What they come to. */
  Changes changes() {
    return all;
  }

  /**
   * Whether an entry can join them. A large one gets its own transaction, and so does another
   * change of the same key, which watchers of the target may want to see.
   *
   * @param room how many changes a transaction takes
   */
  boolean fits(Changes changes, int room) {
    return Collections.disjoint(all.keys(), changes.keys())
        && all.size() + changes.size() <= room
        && all.bytes() + changes.bytes() <= maxBytes;
  }

  void add(long sequence, Changes changes) {
    if (!changes.isEmpty()) {
      entries.put(sequence, changes);
      all.addAll(changes);
    }
  }

  /** Forgets the entries up to one that is applied. */
  void dropUpTo(long sequence) {
    if (!entries.isEmpty() && entries.firstKey() <= sequence) {
      entries.headMap(sequence, true).clear();
      all = new Changes();
      entries.values().forEach(all::addAll);
    }
  }
}
