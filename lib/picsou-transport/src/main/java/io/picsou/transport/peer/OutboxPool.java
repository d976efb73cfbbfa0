package io.picsou.transport.peer;

/**
 * A memory budget that all outboxes of an endpoint share, so that one may exceed its guaranteed
 * capacity. The schedule can give one peer a long run of large entries while the other queues are
 * empty. The budget is shared so that stuck peers, which may be all the faulty ones, cannot each
 * hold a whole send window. Only the driver thread may use it.
 */
final class OutboxPool {
  private final long limitBytes;
  private long usedBytes;

  OutboxPool(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  boolean fits(long bytes) {
    return usedBytes + bytes <= limitBytes;
  }

  /** Records that an outbox has grown by the given bytes, or shrunk if they are negative. */
  void use(long bytes) {
    usedBytes += bytes;
  }
}
