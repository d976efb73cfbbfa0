package io.picsou.standby.promotion;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the restored leases until clients are admitted, so that no key expires however long the
 * promotion takes. A renewal changes no key, so it needs no {@link Ownership}, and continues
 * between attempts. One thread at a time may call it.
 *
 * <p>It is important that few leases expire. Each revocation costs etcd a commit to disk, and slows
 * down all other requests, including the renewals of the remaining leases.
 */
final class LeaseKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private static final Duration REVOCATION_POLL = Duration.ofMillis(500);

  private static final int RENEWALS_AT_ONCE = 1_024;

  /** A lease is renewed in the background when this share of its TTL has passed. */
  private static final double BACKGROUND_SHARE = 1.0 / 3;

  /** The same for {@link #refresh}. Clients wait for that, so it leaves out newer leases. */
  private static final double REFRESH_SHARE = 0.1;

  /** A lease whose TTL began at about the given time. */
  private record Lease(long id, long ttlSeconds, long renewedNanos) {
    boolean hasUsed(double share, long nowNanos) {
      return (double) (nowNanos - renewedNanos) >= share * 1e9 * ttlSeconds;
    }
  }

  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();

  /** The leases that have expired or are about to, and that etcd has not revoked yet. */
  private final Set<Long> expired = ConcurrentHashMap.newKeySet();

  private final Duration timeout;
  private final ProgressListener progress;
  private final LeaseClient background;
  private final Thread thread = new Thread(this::keepAlive, "picsou-restored-leases");

  /**
   * Contacts etcd only when a lease is due.
   *
   * @param timeout how long to wait for a renewal, or for the next revocation of an expired lease
   */
  LeaseKeeper(EtcdConfig standby, Duration timeout, ProgressListener progress) {
    this.timeout = timeout;
    this.progress = progress;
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
    awaitRevocations(etcd);
  }

  /** Takes over the leases that an earlier attempt may have granted, in the given order. */
  void adopt(KvClient etcd, Collection<Long> ids) throws InterruptedException {
    List<Long> unknown = ids.stream().filter(id -> !holds(id) && !expired.contains(id)).toList();
    for (List<Long> window : Lists.partition(unknown, RENEWALS_AT_ONCE)) {
      renew(new LeaseClient(etcd), window);
    }
  }

  /** Waits until the expired leases are gone, together with their keys. */
  void awaitRevocations(KvClient etcd) throws InterruptedException {
    long revoked = 0;
    Timer stall = Timer.start(timeout);
    while (!expired.isEmpty()) {
      for (List<Long> window : Lists.partition(List.copyOf(expired), KvClient.MAX_IN_FLIGHT)) {
        lookUp(new LeaseClient(etcd), window);
        long gone = window.stream().filter(id -> !expired.contains(id)).count();
        revoked += gone;
        stall = gone > 0 ? Timer.start(timeout) : stall;
        progress.onProgress(
            "waiting for etcd to revoke expired leases", revoked, revoked + expired.size());
      }
      if (stall.isExpired()) {
        throw new UnansweredException(
            "etcd has revoked none of %s for %s s"
                .formatted(Plural.count(expired.size(), "expired lease"), timeout.toSeconds()));
      }
      Thread.sleep(expired.isEmpty() ? 0 : REVOCATION_POLL.toMillis());
    }
  }

  boolean holds(long id) {
    return leases.containsKey(id);
  }

  /**
   * Gives each lease nearly its whole TTL again. The shortest leases come last, because the time
   * for the others would be a large part of their TTL.
   */
  void refresh(KvClient etcd) throws InterruptedException {
    List<Lease> longestFirst =
        leases.values().stream()
            .sorted(
                Comparator.comparingLong(Lease::ttlSeconds)
                    .reversed()
                    .thenComparingLong(Lease::renewedNanos))
            .toList();
    for (List<Lease> window : Lists.partition(longestFirst, RENEWALS_AT_ONCE)) {
      Timer deadline = Timer.start(timeout);
      List<Long> due = needingRefresh(Lists.transform(window, Lease::id));
      while (!due.isEmpty()) {
        due = needingRefresh(renew(new LeaseClient(etcd), due));
        if (!due.isEmpty() && deadline.isExpired()) {
          throw new UnansweredException(
              "etcd has not renewed %s within %s s"
                  .formatted(Plural.count(due.size(), "restored lease"), timeout.toSeconds()));
        }
      }
    }
  }

  private List<Long> needingRefresh(List<Long> ids) {
    long now = System.nanoTime();
    return ids.stream()
        .map(leases::get)
        .filter(each -> each != null && each.hasUsed(REFRESH_SHARE, now))
        .map(Lease::id)
        .toList();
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
            .filter(each -> each.hasUsed(BACKGROUND_SHARE, now))
            .collect(Comparators.least(RENEWALS_AT_ONCE, byExpiry));
    try {
      renew(background, due.stream().map(Lease::id).toList());
      return due.size() == RENEWALS_AT_ONCE;
    } catch (RsmException e) {
      // The promotion's own requests report a failure that lasts.
      LOG.debug("The restored leases were not renewed", e);
      return false;
    }
  }

  /**
   * Returns the leases whose renewals got no prompt response, and which it has looked up instead.
   */
  private List<Long> renew(LeaseClient client, List<Long> ids) throws InterruptedException {
    long sent = System.nanoTime();
    Map<Long, Long> ttls = ids.isEmpty() ? Map.of() : client.renew(ids);
    ttls.forEach((id, ttl) -> update(id, ttl, ttl, sent));
    List<Long> unanswered = ids.stream().filter(id -> !ttls.containsKey(id)).toList();
    for (List<Long> window : Lists.partition(unanswered, KvClient.MAX_IN_FLIGHT)) {
      lookUp(client, window);
    }
    return unanswered;
  }

  /** Unlike a renewal, a lookup does not wait for the revocation of an expired lease. */
  private void lookUp(LeaseClient client, List<Long> ids) throws InterruptedException {
    long sent = System.nanoTime();
    List<LeaseTimeToLiveResponse> found = client.lookUp(ids);
    for (int i = 0; i < ids.size(); i++) {
      update(ids.get(i), found.get(i).getGrantedTTL(), found.get(i).getTTL(), sent);
    }
  }

  /** Takes a response, in which the TTL is 0 if the lease does not exist. */
  private void update(long id, long ttlSeconds, long leftSeconds, long sentNanos) {
    leases.compute(
        id,
        (unused, known) -> {
          if (known != null && known.renewedNanos() - sentNanos > 0) {
            return known; // The other thread has renewed it, or granted it again, in the meantime.
          }
          if (ttlSeconds > 0 && leftSeconds <= 0) {
            expired.add(id);
            return null;
          }
          expired.remove(id);
          long renewedNanos = sentNanos - TimeUnit.SECONDS.toNanos(ttlSeconds - leftSeconds);
          return ttlSeconds > 0 ? new Lease(id, ttlSeconds, renewedNanos) : null;
        });
  }

  @Override
  public void close() {
    leases.clear();
    thread.interrupt();
  }
}
