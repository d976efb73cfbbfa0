package io.picsou.rsm;

import io.picsou.core.entry.Frame;

/**
 * Applies entries to a replicated state machine in order, and exactly once across restarts. For
 * this, the applier stores its checkpoint together with the data. Not thread-safe.
 */
public interface EntryApplier extends AutoCloseable {
  /** Returns the highest sequence number that is durably applied, or 0 if there is none. */
  long applied();

  /**
   * Applies a frame, skipping entries up to {@link #applied}. The entries may be buffered until
   * {@link #flush}.
   *
   * @throws RsmException if the frame leaves a gap, an entry cannot be applied, or the target stays
   *     unreachable; entries before the failing one are not lost
   */
  void apply(Frame run) throws InterruptedException;

  /** Makes everything passed to {@link #apply} durable, so that {@link #applied} shows it. */
  void flush() throws InterruptedException;

  /**
   * Does periodic work. It is called after each frame, and about once a second while there are
   * none. The default calls {@link #flush}. An applier may instead defer entries that change
   * nothing, and may check that the target still has what was applied.
   *
   * @throws SetBackException if the target has fewer entries than {@link #applied} reports
   * @throws RsmException as {@link #apply} does
   */
  default void keepUp() throws InterruptedException {
    flush();
  }

  @Override
  void close();
}
