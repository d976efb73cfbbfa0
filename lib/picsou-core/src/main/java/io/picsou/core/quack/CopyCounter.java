package io.picsou.core.quack;

/** Counts how often a receiver was sent each old entry on average. Not thread-safe. */
public final class CopyCounter {

  /**
   * No log has this many entries, so sequence numbers that are further apart must have a gap
   * between them.
   */
  private static final long MIN_JUMP = 1L << 40;

  private long entries;

  /** The range that the sent entries span, and the size of the gaps in that range. */
  private long lowest;

  private long highest;
  private long gaps;

  /** Records that an inclusive range was sent. */
  public void add(long first, long last) {
    if (entries == 0) {
      lowest = first;
      highest = last;
    }
    entries += last - first + 1;
    long gap = Math.max(first - highest, lowest - last);
    if (gap > MIN_JUMP) {
      gaps += gap - 1;
    }
    lowest = Math.min(lowest, first);
    highest = Math.max(highest, last);
  }

  /** Returns the number of sent entries, divided by the length of the range that they span. */
  public double copies() {
    return (double) entries / (highest - lowest + 1 - gaps);
  }
}
