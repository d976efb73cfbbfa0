package io.picsou.standby.promotion;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The leases that a promotion has to restore.
 *
 * @param keys the keys that have a valid lease record, and are not attached yet
 * @param ttls the TTL in seconds of each of their leases, by the lease ID at the source
 * @param estimated how many of these TTLs are estimates, because they were not recorded
 * @param stale how many keys were written after their records, and get no lease
 * @param finished the keys that a promotion has attached to their new leases, or leaves without one
 */
record RecordedLeases(
    List<LeasedKey> keys,
    Map<Long, Long> ttls,
    int estimated,
    int stale,
    List<LeasedKey> finished) {
  /** The default TTL of etcd's client sessions. It is used if there is no better estimate. */
  static final long DEFAULT_TTL_SECONDS = 60;

  /** Leaves all keys without a lease, except those that have to be created again in any case. */
  RecordedLeases withoutAttaching() {
    List<LeasedKey> left = new ArrayList<>(finished);
    keys.stream().filter(key -> !key.isDeleted()).forEach(left::add);
    return of(keys.stream().filter(LeasedKey::isDeleted).toList(), ttls, stale, left);
  }

  /** Returns the TTL in seconds for one of the {@link #keys}. */
  long ttl(LeasedKey key) {
    return ttls.get(key.lease().id());
  }

  /** Returns all keys that have a valid lease record, whether they are finished or not. */
  Iterable<LeasedKey> all() {
    return Iterables.concat(keys, finished);
  }

  /**
   * Estimates the TTLs that were not recorded. A TTL is missing if the lease ended before the TTL
   * was looked up, or if the source was lost just after the key was written. Then the longest TTL
   * in the key's directory is the best estimate.
   */
  static RecordedLeases of(
      List<LeasedKey> keys, Map<Long, Long> recorded, int stale, List<LeasedKey> finished) {
    Map<Long, Long> ttls = new HashMap<>();
    Map<ByteString, Long> longest = new HashMap<>();
    boolean isComplete = keys.stream().allMatch(key -> recorded.containsKey(key.lease().id()));
    for (LeasedKey key : keys) {
      Long ttl = recorded.get(key.lease().id());
      if (ttl != null) {
        ttls.put(key.lease().id(), ttl);
        if (!isComplete) {
          longest.merge(key.directory(), ttl, Math::max);
        }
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
    return new RecordedLeases(keys, ttls, ttls.size() - known, stale, finished);
  }
}
