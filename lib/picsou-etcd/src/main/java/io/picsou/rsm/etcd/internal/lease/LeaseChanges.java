package io.picsou.rsm.etcd.internal.lease;

import com.google.protobuf.ByteString;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** What the next transaction changes in a standby's lease records. Not thread-safe. */
public final class LeaseChanges {
  /** Request bytes for a record and a TTL, without the key. */
  private static final int RECORD_BYTES = 160;

  final Map<ByteString, KeyLease> keys = new LinkedHashMap<>();
  final Map<Long, Long> ttls = new LinkedHashMap<>();
  final Map<SourceFact, Long> facts = new EnumMap<>(SourceFact.class);
  private long bytes;

  public boolean isEmpty() {
    return keys.isEmpty() && ttls.isEmpty() && facts.isEmpty();
  }

  /** An estimate of the request bytes that these changes add. */
  public long bytes() {
    return bytes;
  }

  /** The same estimate for one key. */
  public static long bytes(ByteString key) {
    return key.size() + RECORD_BYTES;
  }

  /** The leases by key. */
  public Map<ByteString, KeyLease> keys() {
    return keys;
  }

  /** Records the lease of a key; {@link KeyLease#NONE} deletes the record. */
  public void set(ByteString key, KeyLease lease) {
    if (keys.put(key, lease) == null) {
      bytes += bytes(key);
    }
  }

  /** Drops an earlier {@link #set}. */
  public void unset(ByteString key) {
    if (!keys.isEmpty() && keys.remove(key) != null) {
      bytes -= bytes(key);
    }
  }

  /** Records a lease's granted TTL in seconds, if a key has that lease. 0 means unknown. */
  public void setTtl(long lease, long seconds) {
    if (seconds > 0) {
      ttls.put(lease, seconds);
    }
  }

  /** Records a fact about the source. */
  public void setFact(SourceFact fact, long number) {
    facts.put(fact, number);
  }

  /** Adds changes that come later. */
  public void addAll(LeaseChanges later) {
    later.keys.forEach(this::set);
    ttls.putAll(later.ttls);
    facts.putAll(later.facts);
  }

  /** Takes from other changes the lease of one key with its TTL, and all facts. */
  public void addFrom(LeaseChanges all, ByteString key) {
    KeyLease lease = all.keys.get(key);
    if (lease != null) {
      set(key, lease);
      setTtl(lease.id(), all.ttls.getOrDefault(lease.id(), 0L));
    }
    facts.putAll(all.facts);
  }
}
