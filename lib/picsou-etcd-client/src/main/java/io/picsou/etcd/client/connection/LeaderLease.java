package io.picsou.etcd.client.connection;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease by which the active mirror, or the owner of a promotion, shows that it is alive.
 * The lease only decides when another process may take over: fencing is done by the conditions of
 * each transaction. Thread-safe.
 */
public final class LeaderLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLease.class);

  /** How long other instances wait for an instance that has died. */
  public static final Duration TTL = Duration.ofSeconds(5);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);
  private static final long RENEWAL_MILLIS = 1_000;

  private final LeaseClient leases;
  private final Duration requestTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::keepAlive, "picsou-lease");
  private volatile long id;
  private volatile String failure;

  /** Acquires a lease in the background. */
  public LeaderLease(EtcdConfig target) {
    this(target, 0, REQUEST_TIMEOUT);
  }

  /** Takes over a lease that was granted with at least {@link #TTL}. */
  public LeaderLease(EtcdConfig target, long id, Duration requestTimeout) {
    this.id = id;
    this.requestTimeout = requestTimeout;
    this.leases = new LeaseClient(target, requestTimeout);
    this.thread.setDaemon(true);
    this.thread.start();
  }

  /**
   * Returns the lease ID, or 0 before the first grant. The ID changes if the lease has expired
   * during an outage.
   */
  public long id() {
    return id;
  }

  /** Returns why the last grant or renewal failed, or null. */
  public String failure() {
    return failure;
  }

  private void keepAlive() {
    try {
      do {
        try {
          if (id == 0 || !leases.renew(id)) {
            id = leases.grant(TTL);
          }
          failure = null;
        } catch (UnansweredException e) {
          // The target may only be slow. If it has failed, a later attempt reports the reason.
          LOG.debug("the lease of this process: {}", e.getMessage());
        } catch (RsmException e) {
          failure = e.getMessage();
          LOG.info("the lease of this process: {}", e.getMessage());
        }
      } while (!closed.await(id == 0 ? 100 : RENEWAL_MILLIS, TimeUnit.MILLISECONDS));
      if (id != 0) {
        leases.revoke(id);
      }
    } catch (RsmException e) {
      LOG.info("the lease of this process was not revoked, and will expire: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      leases.close();
    }
  }

  /** Revokes the lease, so that another instance can take over immediately. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(2 * requestTimeout.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
