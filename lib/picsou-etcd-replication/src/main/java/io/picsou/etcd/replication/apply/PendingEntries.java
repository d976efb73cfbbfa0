package io.picsou.etcd.replication.apply;

import io.picsou.etcd.replication.write.ChangeSet;
import java.util.Collections;
import java.util.Map;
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

  /**
   * The first pending entries.
   *
   * @param last the sequence number of the last of them
   * @param entries how many of them change anything
   */
  record Batch(long last, int entries, ChangeSet changes) {}

  /** Returns the sequence number of the first entry with changes, or 0 if there is none. */
  long firstSequence() {
    return entries.isEmpty() ? 0 : entries.firstKey();
  }

  /** Returns the changes of the entry {@link #firstSequence}. */
  ChangeSet firstChanges() {
    return entries.firstEntry().getValue();
  }

  /**
   * Returns the first entries within the limits. The first one with changes is always included.
   *
   * @param last the sequence number of the last pending entry
   */
  Batch batch(long last, int maxEntries, int maxKeys) {
    if (entries.size() <= 1 || (entries.size() <= maxEntries && merged.size() <= maxKeys)) {
      return new Batch(last, entries.size(), merged);
    }
    ChangeSet changes = new ChangeSet();
    int count = 0;
    for (Map.Entry<Long, ChangeSet> each : entries.entrySet()) {
      if (count == maxEntries || (count > 0 && changes.size() + each.getValue().size() > maxKeys)) {
        return new Batch(each.getKey() - 1, count, changes);
      }
      changes.addAll(each.getValue());
      count++;
    }
    return new Batch(last, count, changes);
  }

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
