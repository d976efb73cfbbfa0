package io.picsou.rsm.etcd.internal.apply;

import io.picsou.rsm.etcd.internal.write.ChangeSet;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The changes of entries that will share the next transaction. Not thread-safe. */
public final class PendingEntries {
  private final int maxBytes;

  /** Only those that change something. */
  private final NavigableMap<Long, ChangeSet> entries = new TreeMap<>();

  private ChangeSet all = new ChangeSet();

  public PendingEntries(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** What they come to. */
  public ChangeSet changes() {
    return all;
  }

  /**
   * Whether an entry can join them. A large one gets its own transaction, and so does another
   * change of the same key, which watchers of the target may want to see.
   *
   * @param room how many changes a transaction takes
   */
  public boolean fits(ChangeSet changes, int room) {
    return Collections.disjoint(all.keys(), changes.keys())
        && all.size() + changes.size() <= room
        && all.bytes() + changes.bytes() <= maxBytes;
  }

  public void add(long sequence, ChangeSet changes) {
    if (!changes.isEmpty()) {
      entries.put(sequence, changes);
      all.addAll(changes);
    }
  }

  /** Forgets the entries up to one that is applied. */
  public void dropUpTo(long sequence) {
    if (!entries.isEmpty() && entries.firstKey() <= sequence) {
      entries.headMap(sequence, true).clear();
      all = new ChangeSet();
      entries.values().forEach(all::addAll);
    }
  }
}
