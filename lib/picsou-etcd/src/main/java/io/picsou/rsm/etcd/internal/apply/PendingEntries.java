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
  private final int maxBytes;

  /** The changes by sequence number. Entries without changes are left out. */
  private final NavigableMap<Long, ChangeSet> entries = new TreeMap<>();

  private ChangeSet merged = new ChangeSet();

  public PendingEntries(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the changes of all pending entries together. */
  public ChangeSet changes() {
    return merged;
  }

  /**
   * Returns whether an entry can join the batch. Besides the size limits, it must not change a key
   * that the batch already changes, because watchers of the target should see every value.
   *
   * @param maxKeys the maximum number of keys in one transaction
   */
  public boolean fits(ChangeSet changes, int maxKeys) {
    return Collections.disjoint(merged.keys(), changes.keys())
        && merged.size() + changes.size() <= maxKeys
        && merged.bytes() + changes.bytes() <= maxBytes;
  }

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
