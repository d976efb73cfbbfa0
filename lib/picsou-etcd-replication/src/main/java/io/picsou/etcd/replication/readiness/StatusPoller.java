package io.picsou.etcd.replication.readiness;

import io.etcd.jetcd.api.StatusResponse;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the status of an etcd member, for the size of its database. Not thread-safe. */
public final class StatusPoller {
  private static final Logger LOG = LoggerFactory.getLogger(StatusPoller.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long to wait after a refused request. Some releases of etcd answer only root. */
  private static final long REFUSED_NANOS = Duration.ofMinutes(10).toNanos();

  private final KvClient etcd;
  private StatusResponse latest = StatusResponse.getDefaultInstance();

  /** The pending substitute for a refused status, or null. */
  private CompletableFuture<MemberMetrics> metrics;

  private long dueNanos = System.nanoTime();

  public StatusPoller(KvClient etcd) {
    this.etcd = etcd;
  }

  /**
   * Returns the latest status, after requesting a new one if that is due. All its numbers are 0
   * until the first response. Frequent calls are cheap.
   */
  public StatusResponse poll() throws InterruptedException {
    long now = System.nanoTime();
    if (now - dueNanos >= 0) {
      try {
        latest = etcd.status();
        dueNanos = now + INTERVAL_NANOS;
      } catch (RsmException e) {
        if (!e.retriable()) {
          LOG.info("Only etcd's metrics can give the size of the database: {}", e.getMessage());
          metrics = etcd.metrics();
          dueNanos = now + REFUSED_NANOS;
        }
      }
    }
    if (metrics != null && metrics.isDone()) {
      MemberMetrics page = metrics.exceptionally(failure -> new MemberMetrics("")).join();
      metrics = null;
      latest =
          StatusResponse.newBuilder()
              .setDbSize(page.gauge("etcd_mvcc_db_total_size_in_bytes"))
              .setDbSizeInUse(page.gauge("etcd_mvcc_db_total_size_in_use_in_bytes"))
              .build();
    }
    return latest;
  }
}
