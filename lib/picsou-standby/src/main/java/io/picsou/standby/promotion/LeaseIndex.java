package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.rsm.RsmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The leased keys of one range. It reads them once, and later only those that have changed. Values
 * are kept only while they fit into a cache of fixed size. Not thread-safe.
 */
final class LeaseIndex {
  /** The heap that a key needs here and in a plan, in addition to its name. */
  private static final int KEY_BYTES = 330;

  private static final int LEASE_BYTES = 250;

  /** The heap that a cached value needs in addition to its bytes. */
  private static final int VALUE_BYTES = 48;

  private static final long MAX_CACHE_BYTES = 128 << 20;

  /** The rest of the heap is for requests, responses and the garbage collector. */
  private static final double HEAP_SHARE = 0.6;

  private final long heapBytes;
  private final Map<ByteString, LeasedKey> keys = new LinkedHashMap<>();
  private Map<Long, Long> ttls = Map.of();
  private long records;
  private long keyBytes;
  private long cachedBytes;
  private long cacheLimit;

  /** The index has all changes up to this revision. It is 0 while the index is incomplete. */
  private long revision;

  LeaseIndex(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /**
   * Brings the index up to date.
   *
   * @param isKnown selects revisions that change neither a key of the range nor a record
   * @throws RsmException if the keys do not fit into the heap
   */
  void update(
      KvClient etcd,
      Standby standby,
      RequestLimits limits,
      LongPredicate isKnown,
      ProgressListener progress)
      throws InterruptedException {
    long before = revision;
    revision = 0;
    long now = RevisionPlan.revision(etcd, standby);
    LeaseReader reader = new LeaseReader(etcd, standby, limits);
    ttls = LeaseReader.readTtls(etcd, standby);
    ByteString prefix = standby.leaseKeys().records();
    Set<ByteString> changed = new HashSet<>();
    Consumer<Event> collect =
        event -> {
          ByteString key = event.getKv().getKey();
          if (key.startsWith(prefix)) {
            changed.add(key.substring(prefix.size()));
          } else if (keys.containsKey(key)) {
            changed.add(key);
          }
        };
    // After a promotion has begun, records can hold values, which only pages read in bounded
    // memory.
    if (before > 0
        && keys.size() >= RecentEvents.MIN_KEYS
        && LeaseIds.read(etcd, standby).salt().isEmpty()
        && new RecentEvents(etcd, standby.config()).read(before, now, isKnown, collect)) {
      changed.forEach(this::remove);
      reader.read(changed.stream().filter(standby.scope()::contains).toList(), this::add);
    } else {
      keys.clear();
      keyBytes = 0;
      cachedBytes = 0;
      cacheLimit = Math.min(MAX_CACHE_BYTES, heapBytes / 8);
      records = reader.countRecords();
      reader.readAll(this::add, progress);
    }
    revision = now;
  }

  private void remove(ByteString name) {
    if (keys.remove(name) != null) {
      keyBytes -= KEY_BYTES + name.size();
    }
  }

  private void add(LeasedKey key) {
    boolean isCached = cachedBytes + VALUE_BYTES + key.valueBytes() <= cacheLimit;
    keys.put(key.key(), isCached ? key : key.withoutValue());
    cachedBytes += isCached ? VALUE_BYTES + key.valueBytes() : 0;
    keyBytes += KEY_BYTES + key.key().size();
    long room = (long) (heapBytes * HEAP_SHARE) - keyBytes - (long) LEASE_BYTES * ttls.size();
    if (room < 0) {
      throw lackOfMemory();
    }
    if (cachedBytes > room) {
      keys.replaceAll((name, each) -> each.withoutValue());
      cachedBytes = 0;
      cacheLimit = 0;
    }
  }

  private RsmException lackOfMemory() {
    long count = Math.max(records, keys.size());
    long needed = keyBytes / keys.size() * count + (long) LEASE_BYTES * ttls.size();
    return RsmException.fatal(
        String.format(
            Locale.ROOT,
            "The standby has %,d leased keys and %,d leases, which do not fit into this command's heap of %s. Repeat the command with PICSOU_OPTS=-Xmx%dg in its environment.",
            count,
            ttls.size(),
            PromotionPlan.mebibytes(heapBytes),
            ((2 * needed) >> 30) + 1));
  }

  int size() {
    return keys.size();
  }

  /** Returns null if the key has no record. */
  LeasedKey get(ByteString name) {
    return keys.get(name);
  }

  /** Returns whether a key has a record that describes it. */
  boolean isLeased(ByteString name) {
    LeasedKey key = keys.get(name);
    return key != null && key.isValid();
  }

  /** Returns the recorded TTL of a key's lease in seconds, or 0. */
  long recordedTtl(LeasedKey key) {
    return ttls.getOrDefault(key.lease().id(), 0L);
  }

  RecordedLeases leases() {
    CreationOrder.createdTooEarly(keys.values())
        .forEach(key -> keys.put(key.key(), key.asPending()));
    return RecordedLeases.of(
        in(LeasedKey.State.PENDING, LeasedKey.State.CREATED),
        ttls,
        in(LeasedKey.State.STALE).size(),
        in(LeasedKey.State.ATTACHED));
  }

  /** Returns the IDs of the new leases that have keys already, by their IDs at the source. */
  Map<Long, Long> newLeases() {
    Map<Long, Long> ids = new HashMap<>();
    keys.values().stream()
        .filter(key -> key.newLease() != 0)
        .forEach(key -> ids.put(key.lease().id(), key.newLease()));
    return ids;
  }

  List<LeasedKey> in(LeasedKey.State... states) {
    Set<LeasedKey.State> wanted = Set.of(states);
    return keys.values().stream().filter(key -> wanted.contains(key.state())).toList();
  }
}
