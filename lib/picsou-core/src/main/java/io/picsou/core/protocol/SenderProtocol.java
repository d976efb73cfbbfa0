package io.picsou.core.protocol;

import io.picsou.core.entry.Frame;

/** A sender: one replica's end of a link in the sending cluster. */
public interface SenderProtocol extends Protocol {
  /**
   * Appends committed entries. Every sender is offered every entry, and the protocol decides which
   * of them it sends.
   *
   * @param run must start at {@code offered() + 1}. With the Picsou strategy it may also follow a
   *     gap, if it begins with a {@link io.picsou.core.entry.Entry#isStart snapshot start}. Every
   *     snapshot start should begin a frame, or receivers do not learn that they can resume there.
   * @return false if the window is full or the sender is pausing for a slow receiver. Nothing was
   *     appended then. Offer the same frame again after the next call of {@link #handle} or {@link
   *     #tick}.
   * @throws IllegalArgumentException if the frame starts anywhere else
   */
  boolean offer(Frame run, long nowNanos);

  /** Returns the highest sequence number that {@link #offer} has accepted. */
  long offered();

  /**
   * Returns the QUACK as this sender knows it. Every entry up to it is held by at least one correct
   * receiver, durably unless the link acknowledges from memory. OST has no acknowledgments, and
   * returns the last entry that was handed to the transport.
   */
  long quacked();

  /**
   * Returns the first entry that a receiver needs and this sender no longer holds in memory, or 0.
   * The driver then rereads the log from there, and passes the entries to {@link #history}.
   */
  long historyWanted();

  /**
   * Returns a frame that begins with an offered entry if that is still in memory, and otherwise
   * null. Only the Picsou strategy returns any.
   */
  default Frame heldFrom(long sequence) {
    return null;
  }

  /** Supplies entries that {@link #historyWanted} asked for. Other entries are ignored. */
  void history(Frame run, long nowNanos);

  /**
   * Reports that the log no longer has an entry that {@link #historyWanted} asked for. Strategies
   * that cannot skip gaps ignore this.
   *
   * @param starts the {@link io.picsou.core.entry.Entry#isStart snapshot starts} after that entry
   *     that the log has, in order. It must include the first one, and all of them if senders may
   *     be Byzantine.
   */
  default void historyGone(long sequence, long[] starts, long nowNanos) {}

  /** Returns the totals since the start. */
  SenderCounters counters();
}
