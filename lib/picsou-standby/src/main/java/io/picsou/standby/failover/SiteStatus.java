package io.picsou.standby.failover;

import io.picsou.etcd.replication.readiness.CopyAge;
import io.picsou.etcd.replication.records.GapRecord;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.standby.planner.ClusterState;
import java.time.Instant;

/**
 * What a cluster records about its role and its copy.
 *
 * @param record its effective role record, or null
 * @param isStandby whether it has the checkpoint of the site's own log
 * @param hasGap whether its sink waits for a snapshot, because the topic lacks the next entry
 * @param ageSeconds the age of that copy, or null if it is unknown
 */
public record SiteStatus(
    RoleRecord record, boolean isStandby, boolean isIncomplete, boolean hasGap, Double ageSeconds) {
  /** Reads the site without contacting its peer. */
  public static SiteStatus read(Site site) throws InterruptedException {
    ClusterState state = new RoleStore(site).read(null).state();
    if (state.checkpoint() == null || !state.checkpoint().key().equals(site.checkpointKey())) {
      return new SiteStatus(state.record(), false, false, false, null);
    }
    Double age =
        CopyAge.read(site.etcd(), CopyAge.key(site.config(), site.checkpointKey()))
            .map(time -> CopyAge.seconds(time, Instant.now()))
            .filter(seconds -> !seconds.isNaN())
            .orElse(null);
    boolean hasGap = !site.isMirror() && new GapRecord(site.etcd(), site.sinkKeys()).isCurrent();
    return new SiteStatus(state.record(), true, state.checkpoint().isIncomplete(), hasGap, age);
  }

  /** Whether its record makes it the primary. A later promotion elsewhere may have replaced it. */
  public boolean claimsPrimary() {
    return !isStandby && record != null && record.role() == RoleRecord.Role.PRIMARY;
  }
}
