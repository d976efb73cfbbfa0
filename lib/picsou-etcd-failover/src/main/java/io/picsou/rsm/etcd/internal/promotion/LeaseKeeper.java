package io.picsou.rsm.etcd.internal.promotion;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.KvClient;
import io.picsou.rsm.etcd.internal.client.LeaseClient;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the restored leases until clients are admitted, so that no key expires however long the
 * promotion takes. A renewal changes no key, so it needs no {@link Ownership}, and continues
 * between attempts. One thread may call it.
 */
final class LeaseKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** A lease is renewed in the background when this share of its TTL has passed. */
  private static final double BACKGROUND_SHARE = 1.0 / 3;

  /** The same for {@link #refresh}. Clients wait for that, so it leaves out newer leases. */
  private static final double REFRESH_SHARE = 0.1;

  /** A lease whose TTL began at the given time or later. The TTL is 0 if that time is unknown. */
  private record Lease(long id, long ttlSeconds, long renewedNanos) {
    boolean hasUsed(double share, long nowNanos) {
      return (double) (nowNanos - renewedNanos) >= share * 1e9 * ttlSeconds;
    }
  }

  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final LeaseClient background;
  private final Thread thread = new Thread(this::keepAlive, "picsou-restored-leases");

  /** Contacts etcd only when a lease is due. */
  LeaseKeeper(EtcdConfig standby) {
    background = new LeaseClient(standby, Promotion.TIMEOUT);
    thread.setDaemon(true);
    thread.start();
  }

  /** Grants leases, from their IDs and TTLs in seconds, or renews them if they exist. */
  void grant(KvClient etcd, Map<Long, Long> ttls) throws InterruptedException {
    long now = System.nanoTime();
    Set<Long> created = new LeaseClient(etcd).grant(ttls);
    created.forEach(id -> leases.put(id, new Lease(id, ttls.get(id), now)));
    renew(new LeaseClient(etcd), List.copyOf(Sets.difference(ttls.keySet(), created)));
  }

  /**
   * Takes over the leases of an earlier attempt. Afterwards, {@link #holds} is false for those that
   * have expired.
   */
  void adopt(KvClient etcd, Collection<Long> ids) throws InterruptedException {
    ids.forEach(id -> leases.putIfAbsent(id, new Lease(id, 0, System.nanoTime())));
    renewAfter(BACKGROUND_SHARE, new LeaseClient(etcd));
  }

  boolean holds(long id) {
    return leases.containsKey(id);
  }

  /** Gives each lease nearly its whole TTL again. */
  void refresh(KvClient etcd) throws InterruptedException {
    renewAfter(REFRESH_SHARE, new LeaseClient(etcd));
  }

  /**
   * The shortest leases come last, because the time for the others would be a large part of their
   * TTL.
   */
  private void renewAfter(double share, LeaseClient client) throws InterruptedException {
    List<Lease> longestFirst =
        leases.values().stream()
            .sorted(
                Comparator.comparingLong(Lease::ttlSeconds)
                    .reversed()
                    .thenComparingLong(Lease::renewedNanos))
            .toList();
    for (List<Lease> window : Lists.partition(longestFirst, KvClient.MAX_IN_FLIGHT)) {
      long now = System.nanoTime();
      renew(
          client,
          window.stream()
              .map(each -> leases.get(each.id()))
              .filter(each -> each != null && each.hasUsed(share, now))
              .map(Lease::id)
              .toList());
    }
  }

  private void keepAlive() {
    try (background) {
      while (true) {
        if (!renewMostUrgent()) {
          Thread.sleep(INTERVAL.toMillis());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether more leases may be due. */
  private boolean renewMostUrgent() throws InterruptedException {
    long now = System.nanoTime();
    Comparator<Lease> byExpiry =
        Comparator.comparingDouble(
            each -> 1e9 * each.ttlSeconds() - (double) (now - each.renewedNanos()));
    List<Lease> due =
        leases.values().stream()
            .filter(each -> each.ttlSeconds() > 0 && each.hasUsed(BACKGROUND_SHARE, now))
            .collect(Comparators.least(KvClient.MAX_IN_FLIGHT, byExpiry));
    try {
      renew(background, due.stream().map(Lease::id).toList());
      return due.size() == KvClient.MAX_IN_FLIGHT;
    } catch (RsmException e) {
      // The promotion's own requests report a failure that lasts.
      LOG.debug("The restored leases were not renewed", e);
      return false;
    }
  }

  private void renew(LeaseClient client, List<Long> ids) throws InterruptedException {
    long sent = System.nanoTime();
    List<Long> ttls = ids.isEmpty() ? List.of() : client.renew(ids);
    for (int i = 0; i < ids.size(); i++) {
      long id = ids.get(i);
      if (ttls.get(i) > 0) {
        leases.put(id, new Lease(id, ttls.get(i), sent));
      } else {
        // The other thread may have granted it again in the meantime.
        leases.computeIfPresent(
            id, (unused, lease) -> lease.renewedNanos() - sent > 0 ? lease : null);
      }
    }
  }

  @Override
  public void close() {
    leases.clear();
    thread.interrupt();
  }
}
