package io.picsou.etcd.replication.apply;

import io.etcd.jetcd.api.StatusResponse;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.replication.lease.LeaseLedger;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.RevisionGap;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.etcd.replication.readiness.StandbyMonitor;
import io.picsou.etcd.replication.readiness.StatusPoller;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a sink's readiness metrics and warnings. It never waits for etcd. One thread updates it;
 * any thread may read {@link #health}.
 */
public final class SinkReadiness implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SinkReadiness.class);

  private final KvClient target;
  private final StatusPoller status;
  private final StandbyMonitor monitor;

  public SinkReadiness(EtcdConfig config, String log) {
    this.target = new KvClient(config, Duration.ZERO);
    this.status = new StatusPoller(target);
    this.monitor = new StandbyMonitor(text -> LOG.warn("etcd {}, log {}: {}", target, log, text));
  }

  /**
   * Updates the metrics.
   *
   * @param leases null while another replica applies the log, and thus reports the metrics
   * @param applied the last sequence number that was applied
   * @param revision the revision of the target
   * @param supersededBytes see {@link StandbyMonitor#allowFor}
   */
  public void update(LeaseLedger leases, long applied, long revision, long supersededBytes)
      throws InterruptedException {
    if (leases == null) {
      monitor.update(new RevisionGap(0, 0), 0, 0, System.nanoTime());
      return;
    }
    Long shift = leases.fact(SourceFact.SHIFT);
    Long size = leases.fact(SourceFact.SIZE);
    // A log that has sent its shift also reports its size, unless the database is small.
    long unreported = shift == null ? 0 : StandbyHealth.MIN_SOURCE_BYTES;
    StatusResponse response = status.poll();
    monitor.allowFor(supersededBytes);
    monitor.checkQuota(response, System.nanoTime());
    monitor.update(
        new RevisionGap(SourceFact.revisionOf(applied, shift), revision),
        size == null ? unreported : size,
        response.getDbSizeInUse(),
        System.nanoTime());
  }

  public StandbyHealth health() {
    return monitor.health();
  }

  @Override
  public void close() {
    target.close();
  }
}
