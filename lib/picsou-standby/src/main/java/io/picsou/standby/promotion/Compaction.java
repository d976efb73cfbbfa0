package io.picsou.standby.promotion;

import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.rsm.RsmException;

/**
 * Compacts a standby at the end of its promotion. A watch from an earlier revision then fails, so
 * its client lists the keys again and notices any lost writes. Since etcd 3.4.42, 3.5.28 and 3.6.9
 * only root may compact.
 */
record Compaction(KvClient etcd, Standby standby, RevisionPlan plan) {
  /**
   * Returns whether the user may compact. It changes nothing, because etcd checks the permission
   * first, and then rejects the future revision.
   */
  boolean isAllowed() throws InterruptedException {
    return isAllowed(etcd);
  }

  static boolean isAllowed(KvClient etcd) throws InterruptedException {
    return tryAt(etcd, Long.MAX_VALUE);
  }

  /**
   * Compacts the standby, and returns false if etcd refuses that.
   *
   * @param revision the revision of the owner's last transaction. A compaction cannot be
   *     conditional, but with this revision a former owner cannot discard anything that clients
   *     have written
   */
  boolean tryAt(long revision) throws InterruptedException {
    return tryAt(etcd, revision);
  }

  private static boolean tryAt(KvClient etcd, long revision) throws InterruptedException {
    try {
      etcd.compact(revision);
    } catch (HistoryUnavailableException e) {
      // The revision is in the future, or an earlier attempt or etcd itself has compacted it.
    } catch (RsmException e) {
      if (e.retriable()) {
        throw e;
      }
      return false;
    }
    return true;
  }

  /**
   * Returns whether every revision from which a client of the source may resume a watch is
   * compacted already, as it is on a bumped standby.
   */
  boolean isUnnecessary() throws InterruptedException {
    long resumed = plan.lastSeen() + 1;
    if (!plan.isSourceKnown() || resumed > plan.gap().standby()) {
      return false;
    }
    try {
      etcd.get("checking the compaction", standby.checkpointKey(), resumed);
      return false;
    } catch (HistoryUnavailableException e) {
      return true;
    }
  }
}
