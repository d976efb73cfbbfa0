package io.picsou.rsm.etcd.mirror;

import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdLease;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows other instances that this one is alive, by a lease in the target. The lease alone protects
 * nothing: that an instance without a turn cannot write is due to the mark. Thread-safe.
 */
final class LeaderLease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLease.class);

  /** How long the others wait for an instance that is gone. */
  private static final Duration TTL = Duration.ofSeconds(5);

  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final EtcdLease leases;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::keepAlive, "mirror-lease");
  private volatile long id;
  private volatile String trouble;

  LeaderLease(EtcdConfig target) {
    this.leases = new EtcdLease(target, PATIENCE);
    this.thread.setDaemon(true);
    this.thread.start();
  }

  /** The lease of this instance; 0 before the first one. It changes if the target was away. */
  long id() {
    return id;
  }

  /** Why there is no lease at present; null if that is not known. */
  String trouble() {
    return trouble;
  }

  private void keepAlive() {
    try {
      do {
        try {
          if (id == 0 || !leases.renew(id)) {
            id = leases.grant(TTL);
          }
          trouble = null;
        } catch (UnansweredException e) {
          // The target may just be slow. If it is more than that, the reason is still to come.
          LOG.debug("the mirror's lease: {}", e.getMessage());
        } catch (RsmException e) {
          trouble = e.getMessage();
          LOG.info("the mirror's lease: {}", e.getMessage());
        }
      } while (!closed.await(id == 0 ? 100 : TTL.toMillis() / 4, TimeUnit.MILLISECONDS));
      if (id != 0) {
        leases.revoke(id);
      }
    } catch (RsmException e) {
      LOG.info("the mirror's lease ends by itself: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      leases.close();
    }
  }

  /** Ends the lease, so that another instance can take over at once. */
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(2 * PATIENCE.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
