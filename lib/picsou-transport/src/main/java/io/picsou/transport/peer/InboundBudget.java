package io.picsou.transport.peer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the bytes that have arrived on all connections of an endpoint but have not been handled
 * yet. Within the budget, connections may read ahead. Beyond it, each connection reads its next
 * batch only after the previous one was handled. Thread-safe.
 */
public final class InboundBudget {
  private final long limitBytes;
  private final AtomicLong used = new AtomicLong();

  InboundBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Charges a received batch to the budget. Returns whether the connection may read ahead. */
  boolean charge(int bytes) {
    return used.addAndGet(bytes) < limitBytes;
  }

  void release(int bytes) {
    used.addAndGet(-bytes);
  }
}
