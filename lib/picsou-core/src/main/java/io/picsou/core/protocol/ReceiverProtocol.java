package io.picsou.core.protocol;

import io.picsou.core.entry.Frame;

/** A receiver: one replica's end of a link in the receiving cluster. */
public interface ReceiverProtocol extends Protocol {
  /**
   * Returns the next entries in order, or null if the next entry is not available yet. Each entry
   * is delivered once.
   *
   * <p>Sequence numbers are consecutive, with two exceptions. A receiver may skip entries that no
   * replica has any more, directly before a {@link io.picsou.core.entry.Entry#isStart snapshot
   * start} or the first entry of a trimmed log. And OST delivers only the entries that reached this
   * receiver, in ascending order.
   *
   * <p>The driver calls this only when it has room for a frame. Undelivered entries count against
   * the receive window.
   */
  Frame deliver();

  /** Returns the highest sequence number that was delivered or skipped. */
  long delivered();

  /**
   * Reports that every entry up to a sequence now survives a crash of this replica.
   *
   * @param sequence at most {@link #delivered}
   */
  void durable(long sequence, long nowNanos);

  /** Returns the totals since the start. */
  ReceiverCounters counters();

  /**
   * Returns the highest sequence number that is known to exist, even if that entry has not arrived.
   */
  default long known() {
    return delivered();
  }
}
