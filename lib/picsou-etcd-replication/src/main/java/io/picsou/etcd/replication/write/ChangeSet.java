package io.picsou.etcd.replication.write;

import com.google.common.collect.Sets;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseChanges;
import io.picsou.etcd.replication.lease.SourceFact;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The puts and deletes of the next transaction to the target, with the changes to lease records
 * that belong to them. It can combine several source revisions, in which case the last change of
 * each key wins. Not thread-safe.
 */
public final class ChangeSet {
  /** An upper bound for the encoding overhead of one operation and its comparison. */
  private static final int OVERHEAD_BYTES = 64;

  /** A null value deletes its key. */
  private final Map<ByteString, ByteString> values = new LinkedHashMap<>();

  private final LeaseChanges leases = new LeaseChanges();
  private final List<ByteString> rewritten = new ArrayList<>();
  private long bytes;

  /**
   * Returns changes that only write existing keys again as they are. They cannot be combined with
   * others.
   */
  public static ChangeSet rewriting(List<ByteString> keys) {
    ChangeSet changes = new ChangeSet();
    changes.rewritten.addAll(keys);
    keys.forEach(key -> changes.bytes += bytes(key, null));
    return changes;
  }

  public boolean isEmpty() {
    return values.isEmpty() && leases.isEmpty();
  }

  /** Returns the number of keys that are put or deleted. */
  public int size() {
    return values.size();
  }

  /** Returns an upper bound for the size of these changes in a request. */
  public long bytes() {
    return bytes + leases.bytes();
  }

  /** Returns the changes to the lease records. */
  public LeaseChanges leases() {
    return leases;
  }

  /** Returns the keys that are put or deleted. */
  public Set<ByteString> keys() {
    return values.keySet();
  }

  /** Returns whether these changes put exactly this value under the key. */
  public boolean puts(ByteString key, ByteString value) {
    return value.equals(values.get(key));
  }

  /** Puts a key that has no lease at the source, or deletes the key if the value is null. */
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

  /** Records the granted TTL of a lease at the source, in seconds. 0 means unknown. */
  public void setTtl(long lease, long seconds) {
    leases.setTtl(lease, seconds);
  }

  /** Records a revision that the source has reached. */
  public void setSourceRevision(long revision) {
    leases.setFact(SourceFact.REVISION, revision);
  }

  private static long bytes(ByteString key, ByteString value) {
    // The key appears twice in the request: in the operation and in its comparison.
    return 2L * key.size() + (value == null ? 0 : value.size()) + OVERHEAD_BYTES;
  }

  /** Adds later changes, which override these. */
  public void addAll(ChangeSet later) {
    later.values.forEach(this::set);
    leases.addAll(later.leases);
  }

  /** Returns how much of {@link #bytes()} belongs to one of the keys. */
  public long bytesOf(ByteString key) {
    long leaseBytes = leases.keys().containsKey(key) ? LeaseChanges.bytes(key) : 0;
    return bytes(key, values.get(key)) + leaseBytes;
  }

  /** Copies the change of one key from other changes, with its lease. */
  public void addFrom(ChangeSet all, ByteString key) {
    if (all.values.containsKey(key)) {
      set(key, all.values.get(key));
    }
    leases.addFrom(all.leases, key);
  }

  /** Returns only the changes to the lease records. */
  public ChangeSet withoutValues() {
    ChangeSet records = new ChangeSet();
    records.leases.addAll(leases);
    return records;
  }

  /** Returns a checksum of the puts and deletes, in their order. */
  public int digest() {
    Hasher digest = Hashing.crc32c().newHasher();
    values.forEach((key, value) -> {
      digest.putInt(key.size()).putBytes(key.asReadOnlyByteBuffer());
      digest.putInt(value == null ? -1 : value.size());
      if (value != null) {
        digest.putBytes(value.asReadOnlyByteBuffer());
      }
    });
    return digest.hash().asInt();
  }

  /**
   * Splits the changes into sets of at most {@code maxBytes}. A single larger change gets a set of
   * its own.
   */
  public List<ChangeSet> split(long maxBytes) {
    if (bytes() <= maxBytes) {
      return List.of(this);
    }
    List<ChangeSet> requests = new ArrayList<>();
    ChangeSet request = new ChangeSet();
    for (ByteString key : Sets.union(values.keySet(), leases.keys().keySet())) {
      if (!request.isEmpty() && request.bytes() + bytesOf(key) > maxBytes) {
        requests.add(request);
        request = new ChangeSet();
      }
      request.addFrom(this, key);
    }
    requests.add(request);
    return requests;
  }

  /** Returns all keys that the {@link #operations} write. */
  Collection<ByteString> writtenKeys() {
    return rewritten.isEmpty() ? keys() : rewritten;
  }

  List<RequestOp> operations() {
    if (!rewritten.isEmpty()) {
      return rewritten.stream().map(Requests::rewrite).toList();
    }
    return values.entrySet().stream()
        .map(each -> Requests.putOrDelete(each.getKey(), each.getValue()))
        .toList();
  }
}
