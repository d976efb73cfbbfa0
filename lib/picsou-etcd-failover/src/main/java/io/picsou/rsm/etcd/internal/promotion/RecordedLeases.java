package io.picsou.rsm.etcd.internal.promotion;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.lease.LeaseRecord;
import io.picsou.rsm.etcd.internal.lease.StoredLeases;
import io.picsou.rsm.etcd.keys.KeyPages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The leases that a promotion has to restore.
 *
 * @param keys the keys that have a valid lease record, and are not attached yet
 * @param ttls the TTL in seconds of each of their leases, by the lease ID at the source
 * @param estimated how many of these TTLs are estimates, because they were not recorded
 * @param stale how many keys were written after their records, and get no lease
 * @param finished the keys that a promotion has attached to their new leases, or leaves without one
 * @param missingTtls for each record whose key does not exist, the TTL of its lease, or 0 if that
 *     was not recorded
 */
record RecordedLeases(
    List<LeasedKey> keys,
    Map<Long, Long> ttls,
    int estimated,
    int stale,
    List<LeasedKey> finished,
    List<Long> missingTtls) {
  /** The default TTL of etcd's client sessions. It is used if there is no better estimate. */
  static final long DEFAULT_TTL_SECONDS = 60;

  /** Reads the lease records in the standby's scope, and the keys that they describe. */
  static RecordedLeases read(KvClient etcd, Standby standby) throws InterruptedException {
    KeyPages pages = new KeyPages(next -> etcd.range("reading lease records", next.get()));
    StoredLeases stored = new StoredLeases(standby.leaseKeys(), pages).read();
    Iterable<ByteString> recorded =
        Iterables.filter(stored.records().keySet(), standby.scope()::contains);
    Map<Long, Long> ttls = new HashMap<>();
    stored.tables().values().forEach(ttls::putAll);
    LeaseIds ids = LeaseIds.read(etcd, standby);
    List<LeasedKey> keys = new ArrayList<>();
    List<LeasedKey> finished = new ArrayList<>();
    List<Long> missingTtls = new ArrayList<>();
    int stale = 0;
    for (List<ByteString> window : Iterables.partition(recorded, KvClient.MAX_IN_FLIGHT)) {
      List<RangeResponse> responses =
          etcd.ranges(
              "reading leased keys",
              window.stream().map(key -> RangeRequest.newBuilder().setKey(key).build()).toList());
      for (int i = 0; i < window.size(); i++) {
        RangeResponse response = responses.get(i);
        StoredLeases.Stored record = stored.records().get(window.get(i));
        LeasedKey key = validate(window.get(i), record, response);
        if (key != null) {
          long lease = key.isDeleted() ? 0 : response.getKvs(0).getLease();
          (lease == ids.newId(key.lease().id()) ? finished : keys).add(key);
        } else if (response.getKvsCount() > 0) {
          stale++;
        } else {
          missingTtls.add(ttls.getOrDefault(record.record().lease().id(), 0L));
        }
      }
    }
    return of(keys, ttls, stale, finished, missingTtls);
  }

  /** Leaves all keys without a lease, except those that have to be created again in any case. */
  RecordedLeases withoutAttaching() {
    List<LeasedKey> left = new ArrayList<>(finished);
    keys.stream().filter(key -> !key.isDeleted()).forEach(left::add);
    return of(keys.stream().filter(LeasedKey::isDeleted).toList(), ttls, stale, left, missingTtls);
  }

  /** Returns the names of {@link #all} keys. */
  Set<ByteString> names() {
    Set<ByteString> names = new HashSet<>();
    all().forEach(each -> names.add(each.key()));
    return names;
  }

  /** Returns all keys that have a valid lease record, whether they are finished or not. */
  Iterable<LeasedKey> all() {
    return Iterables.concat(keys, finished);
  }

  /**
   * Combines a lease record with its key. Returns null if the record is stale, because the key was
   * written or deleted after it. A key that a promotion has deleted is restored from the record.
   */
  private static LeasedKey validate(
      ByteString name, StoredLeases.Stored stored, RangeResponse response) {
    LeaseRecord record = stored.record();
    if (response.getKvsCount() == 0) {
      return record.savedValue() == null
          ? null
          : new LeasedKey(name, record.savedValue(), record.lease(), 0, 0);
    }
    KeyValue key = response.getKvs(0);
    return key.getModRevision() > stored.revision()
        ? null
        : new LeasedKey(
            name, key.getValue(), record.lease(), key.getCreateRevision(), key.getModRevision());
  }

  /**
   * Estimates the TTLs that were not recorded. A TTL is missing if the lease ended before the TTL
   * was looked up, or if the source was lost just after the key was written. Then the longest TTL
   * in the key's directory is the best estimate.
   */
  static RecordedLeases of(
      List<LeasedKey> keys,
      Map<Long, Long> recorded,
      int stale,
      List<LeasedKey> finished,
      List<Long> missingTtls) {
    Map<Long, Long> ttls = new HashMap<>();
    Map<ByteString, Long> longest = new HashMap<>();
    for (LeasedKey key : keys) {
      Long ttl = recorded.get(key.lease().id());
      if (ttl != null) {
        ttls.put(key.lease().id(), ttl);
        longest.merge(key.directory(), ttl, Math::max);
      }
    }
    int known = ttls.size();
    for (LeasedKey key : keys) {
      if (!recorded.containsKey(key.lease().id())) {
        ttls.merge(
            key.lease().id(),
            longest.getOrDefault(key.directory(), DEFAULT_TTL_SECONDS),
            Math::max);
      }
    }
    return new RecordedLeases(keys, ttls, ttls.size() - known, stale, finished, missingTtls);
  }
}
