package io.picsou.rsm.etcd.internal.rewrite;

import io.picsou.rsm.etcd.internal.readiness.Storage;

/**
 * Decides how much old keys may add to the database. Their former revisions take space until etcd
 * compacts them. Not thread-safe.
 */
final class SpaceBudget {
  /** Replication fills the database too, so it is measured again after this many bytes. */
  private static final long MAX_BYTES = 64 << 20;

  /** If the quota is unknown, only this much is written. */
  private long uncheckedBytes = 1 << 20;

  private long largestRoom;
  private long bytes;

  /**
   * Sets the budget from a new measurement. It leaves a fifth of the quota, and half of the room
   * that there has been, because the history of new writes may still grow.
   *
   * @param reserve further bytes to leave
   */
  void update(Storage storage, long reserve) {
    if (!storage.alarms().isEmpty()) {
      bytes = 0;
    } else if (!storage.isKnown()) {
      bytes = uncheckedBytes;
    } else {
      long room = storage.room() - reserve;
      largestRoom = Math.max(storage.quotaBytes() > 0 ? room : 0, largestRoom);
      bytes = Math.min(MAX_BYTES, room - Math.max(storage.quotaBytes() / 5, largestRoom / 2));
    }
  }

  boolean trySpend(long growth) {
    if (growth > Math.max(0, bytes)) {
      return false;
    }
    bytes -= growth;
    uncheckedBytes -= growth;
    return true;
  }
}
