package io.picsou.etcd.replication.lease;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.codec.StoredNumber;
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
 * An in-memory copy of a standby's lease records, from which the writer plans their updates.
 * Because the ledger knows which keys have a record, writing a key without a lease needs no
 * additional operation. It also counts references, so that a TTL table is deleted when its last
 * lease has ended. A ledger is valid until another writer moves the checkpoint. Not thread-safe.
 *
 * <p>When a key is deleted or loses its lease, its record need not be deleted in the same
 * transaction, because readers recognize it as stale: the key is absent or has a higher mod
 * revision. Such a record is <em>garbage</em>, which later transactions delete. This way, a
 * revision that deletes very many keys still fits into one request.
 */
public final class LeaseLedger {
  private static final int LEASES_PER_TABLE = 100;

  private final LeaseKeys layout;
  private final NavigableMap<ByteString, Long> leaseByKey = new TreeMap<>(KeyInterval.ORDER);
  private final Multiset<Long> keyCountByLease = HashMultiset.create();
  private final Map<Long, Ttl> ttls = new HashMap<>();
  private final Multiset<Long> leaseCountByTable = HashMultiset.create();
  private final Set<ByteString> garbage = new LinkedHashSet<>();
  private final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private long nextTableNumber;

  /** The TTL of a lease, and the number of the table that stores it. */
  private record Ttl(long seconds, long table) {}

  /** Creates a ledger from the stored records, which must have been read completely. */
  public LeaseLedger(LeaseKeys layout, StoredLeases stored) {
    this.layout = layout;
    stored.records().forEach((key, each) -> attach(key, each.record().lease().id()));
    stored.tables().forEach(this::addTable);
    facts.putAll(stored.facts());
    garbage.addAll(stored.unrecognizedKeys());
  }

  /** Returns a fact about the source, or null if it is not recorded. */
  public Long fact(SourceFact fact) {
    return facts.get(fact);
  }

  /** Returns whether a key has a lease record. */
  public boolean has(ByteString key) {
    return leaseByKey.containsKey(key);
  }

  /** Returns whether no key has a lease record. */
  public boolean isEmpty() {
    return leaseByKey.isEmpty();
  }

  /** Returns whether there are stale records to delete. */
  public boolean hasGarbage() {
    return !garbage.isEmpty();
  }

  /**
   * Adds to the changes the deletion of each record whose key has no lease at the source.
   *
   * @param compared the keys that a copy or snapshot has compared with the source
   * @param changes must already contain every compared key that has a lease
   */
  public void sweep(KeyIntervals compared, LeaseChanges changes) {
    for (KeyInterval each : compared.intervals()) {
      Map<ByteString, Long> within =
          each.end().isEmpty()
              ? leaseByKey.tailMap(each.first())
              : leaseByKey.subMap(each.first(), each.end());
      for (ByteString key : within.keySet()) {
        // This bypasses the size estimate, because garbage is deleted only as far as it fits.
        changes.keys.putIfAbsent(key, KeyLease.NONE);
      }
    }
  }

  /**
   * Plans the writes of lease records for one transaction. The ledger does not change until {@link
   * Update#commit}, so a retry with the same arguments gets the same writes.
   *
   * @param changed the keys that the transaction puts or deletes
   * @param maxDeletes how many stale records the transaction may delete
   * @param maxDeleteBytes the maximum total size of the keys of those records
   */
  public Update plan(
      Collection<ByteString> changed, LeaseChanges changes, int maxDeletes, long maxDeleteBytes) {
    return new Update(changed, changes, maxDeletes, maxDeleteBytes);
  }

  /** The writes of lease records, TTL tables and source facts in one transaction. */
  public final class Update {
    private final LeaseChanges changes;
    private final List<ByteString> detached = new ArrayList<>();
    private final Map<Long, Map<Long, Long>> tables = new LinkedHashMap<>();
    private final Map<ByteString, ByteString> writes = new LinkedHashMap<>();

    private Update(
        Collection<ByteString> changed, LeaseChanges changes, int maxDeletes, long maxDeleteBytes) {
      this.changes = changes;
      Set<Long> attached = new HashSet<>();
      changes.keys.forEach((key, lease) -> {
        if (lease.exists()) {
          attached.add(lease.id());
          writes.put(layout.record(key), new LeaseRecord(lease, null).encode());
        } else {
          detached.add(key);
        }
      });
      for (ByteString key : changed) {
        if (!changes.keys.containsKey(key) && leaseByKey.containsKey(key)) {
          detached.add(key);
        }
      }
      planTables(attached);
      changes.facts.forEach((fact, number) -> {
        Long absent = fact == SourceFact.STANDBY ? Long.valueOf(0) : null;
        if (!number.equals(facts.getOrDefault(fact, absent))) {
          writes.put(layout.fact(fact), StoredNumber.encode(number));
        }
      });
      planDeletes(maxDeletes, maxDeleteBytes);
    }

    private void planTables(Set<Long> attached) {
      List<Long> unrecorded = new ArrayList<>();
      changes.ttls.forEach((lease, seconds) -> {
        Ttl known = ttls.get(lease);
        boolean used = attached.contains(lease) || keyCountByLease.contains(lease);
        if (used && (known == null || known.seconds() != seconds)) {
          unrecorded.add(lease);
        }
      });
      for (List<Long> leases : Iterables.partition(unrecorded, LEASES_PER_TABLE)) {
        Map<Long, Long> table = new LinkedHashMap<>();
        leases.forEach(lease -> table.put(lease, changes.ttls.get(lease)));
        long number = nextTableNumber + tables.size();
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

    /** Returns the values to write, by key. A null value means that the key must be deleted. */
    public Map<ByteString, ByteString> writes() {
      return writes;
    }

    /** Updates the ledger. Call it once the standby has committed the transaction. */
    public void commit() {
      List<Long> released = new ArrayList<>();
      for (ByteString key : detached) {
        released.add(leaseByKey.remove(key));
        garbage.add(layout.record(key));
      }
      changes.keys.forEach(
          (key, lease) -> released.add(lease.exists() ? attach(key, lease.id()) : null));
      for (Long lease : released) {
        // Leases are released after all attachments, because one may move to another key.
        if (lease != null && keyCountByLease.remove(lease, 1) == 1) {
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

  /** Attaches a key to a lease, and returns the key's previous lease or null. */
  private Long attach(ByteString key, long lease) {
    keyCountByLease.add(lease);
    return leaseByKey.put(key, lease);
  }

  private void addTable(long number, Map<Long, Long> table) {
    nextTableNumber = number + 1;
    table.forEach((lease, seconds) -> {
      if (keyCountByLease.contains(lease)) {
        leaseCountByTable.add(number);
        release(ttls.put(lease, new Ttl(seconds, number)));
      }
    });
    if (!leaseCountByTable.contains(number)) {
      garbage.add(layout.table(number));
    }
  }

  /** Drops a reference to a TTL's table. A table without references becomes garbage. */
  private void release(Ttl ttl) {
    if (ttl != null && leaseCountByTable.remove(ttl.table(), 1) == 1) {
      garbage.add(layout.table(ttl.table()));
    }
  }
}
