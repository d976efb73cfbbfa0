package io.picsou.rsm.etcd.internal.apply;

import io.picsou.rsm.etcd.internal.write.ChangeSet;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The batch of entries that the next transaction will apply. The changes are also kept per entry,
 * because another applier may apply a prefix of the batch first. Not thread-safe.
 */
public final class PendingEntries {
  /** The changes by sequence number. Entries without changes are left out. */
  private final NavigableMap<Long, ChangeSet> entries = new TreeMap<>();

  private ChangeSet merged = new ChangeSet();

  /** Returns the changes of all pending entries together. */
  public ChangeSet changes() {
    return merged;
  }

  /** Returns whether the changes affect a key that a pending entry also changes. */
  public boolean repeatsKey(ChangeSet changes) {
    return !Collections.disjoint(merged.keys(), changes.keys());
  }

  /** Adds an entry. Its changes replace earlier ones of the same keys. */
  public void add(long sequence, ChangeSet changes) {
    if (!changes.isEmpty()) {
      entries.put(sequence, changes);
      merged.addAll(changes);
    }
  }

  /** Removes the entries up to and including this sequence number, which has been applied. */
  public void dropUpTo(long sequence) {
    if (!entries.isEmpty() && entries.firstKey() <= sequence) {
      entries.headMap(sequence, true).clear();
      merged = new ChangeSet();
      entries.values().forEach(merged::addAll);
    }
  }
}
