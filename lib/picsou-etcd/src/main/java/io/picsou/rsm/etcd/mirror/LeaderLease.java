package io.picsou.rsm.etcd.mirror;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.LeaseClient;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a lease in the target, which shows other instances of the mirror that this one is alive.
 * The instance whose lease is in the checkpoint is the active one. The lease only decides when
 * another instance may take over: fencing is done by the compare-and-swap on the checkpoint.
 * Thread-safe.
 */
final class LeaderLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLease.class);

  /** How long other instances wait for an instance that has died. */
  private static final Duration TTL = Duration.ofSeconds(5);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  private final LeaseClient leases;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::keepAlive, "mirror-lease");
  private volatile long id;
  private volatile String failure;

  LeaderLease(EtcdConfig target) {
    this.leases = new LeaseClient(target, REQUEST_TIMEOUT);
    this.thread.setDaemon(true);
    this.thread.start();
  }

  /**
   * Returns the lease ID, or 0 before the first grant. The ID changes if the lease has expired
   * during an outage.
   */
  long id() {
    return id;
  }

  /** Returns why the last grant or renewal failed, or null. */
  String failure() {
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
          LOG.debug("the mirror's lease: {}", e.getMessage());
        } catch (RsmException e) {
          failure = e.getMessage();
          LOG.info("the mirror's lease: {}", e.getMessage());
        }
      } while (!closed.await(id == 0 ? 100 : TTL.toMillis() / 4, TimeUnit.MILLISECONDS));
      if (id != 0) {
        leases.revoke(id);
      }
    } catch (RsmException e) {
      LOG.info("the mirror's lease was not revoked, and will expire: {}", e.getMessage());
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
      thread.join(2 * REQUEST_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
