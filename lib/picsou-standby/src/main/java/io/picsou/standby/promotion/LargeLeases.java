package io.picsou.standby.promotion;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the leases that have many keys. Since etcd 3.4.44, 3.5.30 and 3.6.11, a put with a lease
 * makes each member check the user's permission for every key of that lease, unless the user is
 * root. Attaching N keys one after the other therefore costs N * N / 2 checks, during which etcd
 * applies nothing else.
 *
 * <p>etcd makes these checks before it applies a transaction. So the keys of a large lease are
 * created without it, and a single <em>bulk transaction</em> then attaches as many as fit into a
 * request. That stores their values once more. Immutable.
 *
 * <p>If a client writes a key just before the bulk transaction, the key keeps that value but gets
 * the lease. The verification then fails.
 *
 * <p>The time still grows with the square of a lease's keys if their names exceed one request,
 * which holds about 20,000 names of 50 bytes, or if the quota has no room for the second write.
 *
 * @param sizes the number of keys of each large lease, by its ID at the source
 * @param deferred the keys of the leases that get a bulk transaction
 * @param bulkBytes the size of the operations in a bulk transaction
 */
record LargeLeases(Map<Long, Integer> sizes, Map<Long, List<LeasedKey>> deferred, int bulkBytes) {
  /** Below this number of keys, the checks take less time than a second write. */
  static final int MIN_KEYS = 256;

  private static final LargeLeases NONE = new LargeLeases(Map.of(), Map.of(), 0);

  /** The default of {@code --max-request-bytes}, minus room for the conditions and the nesting. */
  private static final int MAX_BULK_BYTES = 1_500 << 10;

  /** etcd holds the values of a transaction in memory, although the request does not have them. */
  private static final int MAX_VALUE_BYTES = 32 << 20;

  private static final int OPERATION_BYTES = 20;

  /**
   * Finds the large leases of a plan, unless the user is exempt from the checks.
   *
   * @param room the bytes by which the database may grow for bulk transactions. It is negative if
   *     none may be used
   */
  static LargeLeases of(PromotionPlan plan, long room) throws InterruptedException {
    Map<Long, Integer> sizes = new HashMap<>();
    plan.leases().all().forEach(key -> sizes.merge(key.lease().id(), 1, Integer::sum));
    sizes.values().removeIf(size -> size < MIN_KEYS);
    // All releases that make the checks also let only root compact.
    if (sizes.isEmpty() || plan.compaction().isAllowed()) {
      return NONE;
    }
    Set<Long> begun = plan.index().newLeases().keySet();
    Map<Long, List<LeasedKey>> deferred =
        plan.leases().keys().stream()
            .filter(key -> sizes.containsKey(key.lease().id()) && !begun.contains(key.lease().id()))
            .collect(Collectors.groupingBy(key -> key.lease().id()));
    int bytes = MAX_BULK_BYTES;
    while (!plan.limits().fits(bytes)) {
      bytes /= 2;
    }
    LargeLeases inBulk = new LargeLeases(sizes, deferred, bytes);
    return inBulk.growth(plan) <= room ? inBulk : new LargeLeases(sizes, Map.of(), 0);
  }

  boolean isDeferred(LeasedKey key) {
    return deferred.containsKey(key.lease().id());
  }

  /** Estimates how much the second write of the deferred keys makes the database grow. */
  long growth(PromotionPlan plan) {
    return plan.order().recreated().stream()
        .filter(this::isDeferred)
        .mapToLong(plan::keyGrowth)
        .sum();
  }

  /** Returns a bound for the checks that attaching one key costs outside a bulk transaction. */
  int checksFor(LeasedKey key) {
    return sizes.getOrDefault(key.lease().id(), 0);
  }

  /** Returns how many of some keys fit into a bulk transaction. */
  int bulkSize(List<LeasedKey> keys) {
    long requestBytes = 0;
    long valueBytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      requestBytes += keys.get(i).key().size() + OPERATION_BYTES;
      valueBytes += keys.get(i).valueBytes();
      if (requestBytes > bulkBytes || valueBytes > MAX_VALUE_BYTES) {
        return i;
      }
    }
    return keys.size();
  }

  /** Returns the number of checks for attaching the given keys. */
  double checks(List<LeasedKey> pending) {
    Map<Long, Integer> unchecked = new HashMap<>(sizes);
    pending.forEach(key -> unchecked.computeIfPresent(key.lease().id(), (id, keys) -> keys - 1));
    deferred.forEach((id, keys) -> unchecked.put(id, bulkSize(keys)));
    return sizes.keySet().stream()
        .mapToDouble(id -> (Math.pow(sizes.get(id), 2) - Math.pow(unchecked.get(id), 2)) / 2)
        .sum();
  }
}
