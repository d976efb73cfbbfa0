package io.picsou.rsm.etcd.internal.lease;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The lease records of a standby, in memory. With them, keys without a lease cost no additional
 * operation, and a TTL table is deleted when its last lease has ended. A ledger is valid until
 * another writer moves the checkpoint. Not thread-safe.
 *
 * <p>The record of a key that was deleted or lost its lease is stale by its revision alone. So it
 * is <em>garbage</em> that a later transaction may delete, and a revision that deletes very many
 * keys still fits into one request.
 */
public final class LeaseLedger {
  private static final int LEASES_PER_TABLE = 100;

  private final LeaseKeys layout;
  private final NavigableMap<ByteString, Long> leaseOfKey = new TreeMap<>(KeyInterval.ORDER);
  private final Multiset<Long> keysOfLease = HashMultiset.create();
  private final Map<Long, Ttl> ttls = new HashMap<>();
  private final Multiset<Long> leasesOfTable = HashMultiset.create();
  private final Set<ByteString> garbage = new LinkedHashSet<>();
  private final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private long nextTable;

  private record Ttl(long seconds, long table) {}

  /** Starts from what the standby has stored. */
  public LeaseLedger(LeaseKeys layout, StoredLeases stored) {
    this.layout = layout;
    stored.records().forEach((key, each) -> attach(key, each.record().lease().id()));
    stored.tables().forEach(this::addTable);
    facts.putAll(stored.facts());
    garbage.addAll(stored.others());
  }

  /** A fact about the source; null if it is not recorded. */
  public Long fact(SourceFact fact) {
    return facts.get(fact);
  }

  /** Whether a key has a record. */
  public boolean has(ByteString key) {
    return leaseOfKey.containsKey(key);
  }

  /** Whether stale records wait to be deleted. */
  public boolean hasGarbage() {
    return !garbage.isEmpty();
  }

  /**
   * Deletes the records of keys that have no lease at the source.
   *
   * @param compared keys that a copy or snapshot has compared
   * @param changes has all of them that have a lease
   */
  public void sweep(KeyIntervals compared, LeaseChanges changes) {
    for (KeyInterval each : compared.intervals()) {
      Map<ByteString, Long> within =
          each.end().isEmpty()
              ? leaseOfKey.tailMap(each.first())
              : leaseOfKey.subMap(each.first(), each.end());
      for (ByteString key : within.keySet()) {
        // Not counted in the request's size: these are deleted as garbage.
        changes.keys.putIfAbsent(key, KeyLease.NONE);
      }
    }
  }

  /**
   * Plans one transaction. The same arguments give the same writes until one is committed.
   *
   * @param changed the keys that it puts or deletes
   * @param maxDeletes how many stale records it may delete
   * @param maxDeleteBytes how long their keys may be in total
   */
  public Update plan(
      Collection<ByteString> changed, LeaseChanges changes, int maxDeletes, long maxDeleteBytes) {
    return new Update(changed, changes, maxDeletes, maxDeleteBytes);
  }

  /** The writes that go along with one transaction. */
  public final class Update {
    private final LeaseChanges changes;
    private final List<ByteString> detached = new ArrayList<>();
    private final Map<Long, Map<Long, Long>> tables = new LinkedHashMap<>();
    private final Map<ByteString, ByteString> writes = new LinkedHashMap<>();

    private Update(
        Collection<ByteString> changed, LeaseChanges changes, int maxDeletes, long maxDeleteBytes) {
      this.changes = changes;
      Set<Long> attached = new HashSet<>();
      changes.keys.forEach(
          (key, lease) -> {
            if (lease.exists()) {
              attached.add(lease.id());
              writes.put(layout.record(key), new LeaseRecord(lease, null).encode());
            } else {
              detached.add(key);
            }
          });
      for (ByteString key : changed) {
        if (!changes.keys.containsKey(key) && leaseOfKey.containsKey(key)) {
          detached.add(key);
        }
      }
      planTables(attached);
      changes.facts.forEach(
          (fact, number) -> {
            if (!number.equals(facts.get(fact))) {
              writes.put(layout.fact(fact), SourceFact.encode(number));
            }
          });
      planDeletes(maxDeletes, maxDeleteBytes);
    }

    private void planTables(Set<Long> attached) {
      List<Long> unrecorded = new ArrayList<>();
      changes.ttls.forEach(
          (lease, seconds) -> {
            Ttl known = ttls.get(lease);
            boolean used = attached.contains(lease) || keysOfLease.contains(lease);
            if (used && (known == null || known.seconds() != seconds)) {
              unrecorded.add(lease);
            }
          });
      for (List<Long> leases : Iterables.partition(unrecorded, LEASES_PER_TABLE)) {
        Map<Long, Long> table = new LinkedHashMap<>();
        leases.forEach(lease -> table.put(lease, changes.ttls.get(lease)));
        long number = nextTable + tables.size();
        tables.put(number, table);
        writes.put(layout.table(number), StoredLeases.encodeTable(table));
      }
    }

    private void planDeletes(int maxDeletes, long maxBytes) {
      long bytes = 0;
      Iterable<ByteString> stale =
          Iterables.concat(Iterables.transform(detached, layout::record), garbage);
      for (ByteString key : Iterables.limit(stale, maxDeletes)) {
        bytes += key.size();
        if (bytes > maxBytes) {
          return;
        }
        writes.putIfAbsent(key, null);
      }
    }

    /** The values by key; null deletes the key. */
    public Map<ByteString, ByteString> writes() {
      return writes;
    }

    /** The standby has applied the transaction. */
    public void commit() {
      List<Long> released = new ArrayList<>();
      for (ByteString key : detached) {
        released.add(leaseOfKey.remove(key));
        garbage.add(layout.record(key));
      }
      changes.keys.forEach(
          (key, lease) -> released.add(lease.exists() ? attach(key, lease.id()) : null));
      for (Long lease : released) {
        // After all attachments, because a lease may move from one key to another.
        if (lease != null && keysOfLease.remove(lease, 1) == 1) {
          release(ttls.remove(lease));
        }
      }
      if (!garbage.isEmpty()) {
        writes.keySet().forEach(garbage::remove);
      }
      tables.forEach(LeaseLedger.this::addTable);
      facts.putAll(changes.facts);
    }
  }

  /** Returns the lease that the key had before, or null. */
  private Long attach(ByteString key, long lease) {
    keysOfLease.add(lease);
    return leaseOfKey.put(key, lease);
  }

  private void addTable(long number, Map<Long, Long> table) {
    nextTable = number + 1;
    table.forEach(
        (lease, seconds) -> {
          if (keysOfLease.contains(lease)) {
            leasesOfTable.add(number);
            release(ttls.put(lease, new Ttl(seconds, number)));
          }
        });
    if (!leasesOfTable.contains(number)) {
      garbage.add(layout.table(number));
    }
  }

  private void release(Ttl ttl) {
    if (ttl != null && leasesOfTable.remove(ttl.table(), 1) == 1) {
      garbage.add(layout.table(ttl.table()));
    }
  }
}
