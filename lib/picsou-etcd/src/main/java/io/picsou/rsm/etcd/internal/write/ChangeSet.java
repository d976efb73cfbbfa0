package io.picsou.rsm.etcd.internal.write;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseChanges;
import io.picsou.rsm.etcd.internal.lease.LeaseLedger;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.Page;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the next transaction changes in the target. It may gather several revisions of the source:
 * of each key the last change counts. Not thread-safe.
 */
public final class ChangeSet {
  /** What an operation and its comparison take in a request beside keys and values, at most. */
  private static final int OVERHEAD_BYTES = 64;

  /** A null value deletes its key. */
  private final Map<ByteString, ByteString> values = new LinkedHashMap<>();

  private final LeaseChanges leases = new LeaseChanges();
  private long bytes;

  public boolean isEmpty() {
    return values.isEmpty() && leases.isEmpty();
  }

  /** How many keys it changes. */
  public int size() {
    return values.size();
  }

  /** How large a request with these changes is, at most. */
  public long bytes() {
    return bytes + leases.bytes();
  }

  /** What it changes in the lease records. */
  public LeaseChanges leases() {
    return leases;
  }

  /** The keys that it changes. */
  public Set<ByteString> keys() {
    return values.keySet();
  }

  /** Whether a key gets this value. */
  public boolean puts(ByteString key, ByteString value) {
    return value.equals(values.get(key));
  }

  /** Sets a key; null deletes it. */
  public void set(ByteString key, ByteString value) {
    if (values.containsKey(key)) {
      bytes -= bytes(key, values.remove(key));
    }
    values.put(key, value);
    bytes += bytes(key, value);
    leases.unset(key);
  }

  /** Sets a key, and records the lease that it has at the source. */
  public void set(ByteString key, ByteString value, KeyLease lease) {
    set(key, value);
    if (lease.exists()) {
      leases.set(key, lease);
    }
  }

  /**
   * Sets a key, and records the lease that it has at the source.
   *
   * @param lease its ID; 0 if the key has none
   * @param created the key's create revision at the source
   */
  public void set(ByteString key, ByteString value, long lease, long created) {
    set(key, value, new KeyLease(lease, created));
  }

  /** Records the granted TTL of a lease at the source, in seconds. 0 means unknown. */
  public void setTtl(long lease, long seconds) {
    leases.setTtl(lease, seconds);
  }

  /** Records a revision that the source has reached. */
  public void setSourceRevision(long revision) {
    leases.setFact(SourceFact.REVISION, revision);
  }

  /** Records the lease of a key whose value is the source's already. */
  public void confirm(ByteString key, Page.Item source, LeaseLedger recorded) {
    if (source.leased()) {
      // Also if it is recorded: an older release may have written the key since.
      leases.set(key, KeyLease.of(source));
    } else if (recorded.has(key)) {
      // The put makes the record stale at once, even if it is deleted later.
      set(key, source.value());
    }
  }

  private static long bytes(ByteString key, ByteString value) {
    return 2L * key.size() + (value == null ? 0 : value.size()) + OVERHEAD_BYTES;
  }

  /** Adds changes that come later. */
  public void addAll(ChangeSet later) {
    later.values.forEach(this::set);
    leases.addAll(later.leases);
  }

  /** Cuts them into requests of so many bytes at most. One change always fits. */
  public List<ChangeSet> split(long maxBytes) {
    if (bytes() <= maxBytes) {
      return List.of(this);
    }
    List<ChangeSet> requests = new ArrayList<>();
    ChangeSet request = new ChangeSet();
    for (ByteString key : Sets.union(values.keySet(), leases.keys().keySet())) {
      long record = leases.keys().containsKey(key) ? LeaseChanges.bytes(key) : 0;
      if (!request.isEmpty() && request.bytes() + bytes(key, values.get(key)) + record > maxBytes) {
        requests.add(request);
        request = new ChangeSet();
      }
      if (values.containsKey(key)) {
        request.set(key, values.get(key));
      }
      request.leases.addFrom(leases, key);
    }
    requests.add(request);
    return requests;
  }

  List<RequestOp> operations() {
    return values.entrySet().stream()
        .map(each -> Requests.putOrDelete(each.getKey(), each.getValue()))
        .toList();
  }
}
