package io.picsou.standby.pair.control;

import io.picsou.etcd.replication.drain.DrainRequest;
import io.picsou.etcd.replication.records.DrainReport;
import io.picsou.standby.failover.RepairStore;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.failover.Site;
import java.util.Map;

/** What a command reads and requests in the standby's etcd cluster while it waits for a sink. */
interface StandbyAccess {
  /** Returns the sequence number of the last applied entry. */
  long checkpoint() throws InterruptedException;

  /** See {@link DrainRequest#send}. */
  void requestReports() throws InterruptedException;

  /** See {@link DrainRequest#reports}. */
  Map<Integer, DrainReport> reports() throws InterruptedException;

  /** See {@link RepairStore#recordNewTopic}. */
  void recordNewTopic() throws InterruptedException;

  /**
   * Returns whether the sink has applied nothing since it got its topic, which may therefore not
   * exist.
   */
  boolean hasUnusedTopic() throws InterruptedException;

  static StandbyAccess of(
      Site site, String link, Replication.Position applied, DrainRequest request) {
    return new StandbyAccess() {
      @Override
      public void recordNewTopic() throws InterruptedException {
        RepairStore.recordNewTopic(site, link);
      }

      @Override
      public boolean hasUnusedTopic() throws InterruptedException {
        return site.awaitsFirstEntry() || RepairStore.hasUnusedTopic(site, link);
      }

      @Override
      public long checkpoint() throws InterruptedException {
        return applied.read();
      }

      @Override
      public void requestReports() throws InterruptedException {
        request.send();
      }

      @Override
      public Map<Integer, DrainReport> reports() throws InterruptedException {
        return request.reports();
      }
    };
  }
}
