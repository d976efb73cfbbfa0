package io.picsou.connect.sink.internal.topic;

import java.util.OptionalLong;

/**
 * Searches for entries that a partition seems to lack, before the offset at which reading began.
 *
 * <p>Without exactly-once support, a source task that was frozen may wake up and write beside its
 * successor. The partition then has, for example, the entries 1 to 300, 201 and 301. A sink that
 * begins to read at the second 201 sees a gap. So a gap is certain only for a reader that has begun
 * at the start of the partition, or further back than such repeats are assumed to reach. Not
 * thread-safe.
 */
public final class Lookback {
  private static final long UNKNOWN = Long.MAX_VALUE;
  private static final long FIRST_STEP = 64;
  private static final int GROWTH = 4;

  /** More records than a source task has in flight. A real gap must not cost a whole topic. */
  private static final long MAX_DISTANCE = 1_000_000;

  /** The offset at which reading last began. */
  private long from = UNKNOWN;

  private long earliest = UNKNOWN;
  private long earliestAtLastGap = UNKNOWN;
  private long step;

  /** Records that the record at an offset was read. */
  public void observe(long offset) {
    earliest = Math.min(earliest, offset);
    from = Math.min(from, offset);
  }

  /** Returns whether a gap has made the reader go back. */
  public boolean hasBegun() {
    return step > 0;
  }

  /**
   * Returns the offset from which to read again, or nothing if the gap is certain. The distance
   * grows geometrically, which bounds how often a record is read.
   *
   * @param gapOffset the observed offset at which entries are missing
   */
  public OptionalLong next(long gapOffset) {
    long floor = Math.max(0, gapOffset - MAX_DISTANCE);
    if (from <= floor) {
      return OptionalLong.empty();
    }
    step = Math.max(FIRST_STEP, GROWTH * Math.max(step, gapOffset - from));
    // If the last step has found no earlier record, retention has probably deleted them.
    from = earliest < earliestAtLastGap ? Math.max(floor, from - step) : floor;
    earliestAtLastGap = earliest;
    return OptionalLong.of(from);
  }
}
