package io.picsou.cli.connect;

import io.picsou.rsm.etcd.internal.drain.DrainRequest;
import io.picsou.rsm.etcd.internal.failover.Replication;
import io.picsou.rsm.etcd.internal.records.DrainReport;
import java.util.Map;

/** What a command reads and requests in the standby's etcd cluster while it waits for a sink. */
interface Standby {
  /** Returns the sequence number of the last applied entry. */
  long checkpoint() throws InterruptedException;

  /** See {@link DrainRequest#send}. */
  void requestReports() throws InterruptedException;

  /** See {@link DrainRequest#reports}. */
  Map<Integer, DrainReport> reports() throws InterruptedException;

  static Standby of(Replication.Position applied, DrainRequest request) {
    return new Standby() {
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
