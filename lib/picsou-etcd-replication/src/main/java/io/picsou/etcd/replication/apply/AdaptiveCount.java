package io.picsou.etcd.replication.apply;

/**
 * Limits how many items share a transaction, because etcd does not report its limits. The count is
 * halved when the target refuses a transaction, and doubles with each one that it accepts. Not
 * thread-safe.
 */
final class AdaptiveCount {
  private int limit = Integer.MAX_VALUE;

  /** Returns how many items the next transaction may have, which is at least 1. */
  int limit() {
    return limit;
  }

  void onRefused(int items) {
    limit = Math.max(1, items / 2);
  }

  void onWritten() {
    limit = (int) Math.min(Integer.MAX_VALUE, 2L * limit);
  }
}
