package io.picsou.etcd.replication.lease;

import com.google.protobuf.ByteString;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Collects the changes that the next transaction makes to a standby's lease records. {@link
 * LeaseLedger#plan} turns them into writes. Not thread-safe.
 */
public final class LeaseChanges {
  /** The estimated request bytes for one lease record and its TTL, not counting the key. */
  private static final int RECORD_BYTES = 160;

  final Map<ByteString, KeyLease> keys = new LinkedHashMap<>();
  final Map<Long, Long> ttls = new LinkedHashMap<>();
  final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private long bytes;

  public boolean isEmpty() {
    return keys.isEmpty() && ttls.isEmpty() && facts.isEmpty();
  }

  /** Returns an estimate of the bytes that these changes add to a request. */
  public long bytes() {
    return bytes;
  }

  /** Returns an estimate of the bytes that the lease of one key adds to a request. */
  public static long bytes(ByteString key) {
    return (long) key.size() + RECORD_BYTES;
  }

  /** Returns the leases that were {@link #set}, by key. */
  public Map<ByteString, KeyLease> keys() {
    return keys;
  }

  /** Returns the TTLs in seconds, by lease, in the order in which they were set. */
  public Map<Long, Long> ttls() {
    return ttls;
  }

  /** Records the lease of a key; {@link KeyLease#NONE} deletes the record. */
  public void set(ByteString key, KeyLease lease) {
    if (keys.put(key, lease) == null) {
      bytes += bytes(key);
    }
  }

  /** Cancels an earlier {@link #set} of the key. */
  public void unset(ByteString key) {
    if (!keys.isEmpty() && keys.remove(key) != null) {
      bytes -= bytes(key);
    }
  }

  /**
   * Records a lease's granted TTL in seconds. It is stored only if some key has that lease. A TTL
   * of 0 means unknown, and is ignored.
   */
  public void setTtl(long lease, long seconds) {
    if (seconds > 0) {
      ttls.put(lease, seconds);
    }
  }

  /** Records a fact about the source. */
  public void setFact(SourceFact fact, long number) {
    facts.put(fact, number);
  }

  /** Returns whether these changes record a fact. */
  public boolean hasFact(SourceFact fact) {
    return facts.containsKey(fact);
  }

  /** Cancels an earlier {@link #setFact}. */
  public void unsetFact(SourceFact fact) {
    facts.remove(fact);
  }

  /** Adds later changes, which override the present ones. */
  public void addAll(LeaseChanges later) {
    later.keys.forEach(this::set);
    ttls.putAll(later.ttls);
    facts.putAll(later.facts);
  }

  /** Copies the lease of one key, its TTL, and all source facts from other changes. */
  public void addFrom(LeaseChanges all, ByteString key) {
    KeyLease lease = all.keys.get(key);
    if (lease != null) {
      set(key, lease);
      setTtl(lease.id(), all.ttls.getOrDefault(lease.id(), 0L));
    }
    addFacts(all);
  }

  /** Copies all source facts from other changes. */
  public void addFacts(LeaseChanges all) {
    facts.putAll(all.facts);
  }
}
