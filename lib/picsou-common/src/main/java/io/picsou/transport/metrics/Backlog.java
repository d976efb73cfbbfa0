package io.picsou.transport.metrics;

/**
 * Remembers when a log had got how far, so that the part of it that is still to be dealt with has
 * an age and a size. It keeps a few marks, however long the log is. Thread-safe.
 */
public final class Backlog {
  private static final int MARKS = 64;

  /** How close two marks are at least, until there are too many. */
  private static final long SPACING_NANOS = 100_000_000;

  /** Entries behind those of the mark before, up to this one, came at this time or later. */
  private record Mark(long sequence, long bytes, long nanos) {}

  private final Mark[] marks = new Mark[MARKS];
  private int count;
  private long spacing = SPACING_NANOS;

  /** Where the oldest mark begins. */
  private Mark before;

  /**
   * @param after everything up to this sequence has been dealt with
   */
  public Backlog(long after) {
    before = new Mark(after, 0, 0);
  }

  /**
   * The log has got on.
   *
   * @param sequence its last entry
   * @param bytes the size of all entries that came since the start
   * @param done everything up to this sequence has been dealt with
   */
  public synchronized void reached(long sequence, long bytes, long done, long nowNanos) {
    forget(done);
    Mark last = count == 0 ? before : marks[count - 1];
    if (sequence <= last.sequence()) {
      return;
    }
    if (count > 0 && nowNanos - last.nanos() < spacing) {
      marks[count - 1] = new Mark(sequence, bytes, last.nanos());
      return;
    }
    if (count == MARKS) {
      thin();
    }
    marks[count++] = new Mark(sequence, bytes, nowNanos);
  }

  /** How much is left when everything up to a sequence has been dealt with. */
  public synchronized Lag behind(long done, long nowNanos) {
    forget(done);
    if (count == 0 || done >= marks[count - 1].sequence()) {
      return Lag.NONE;
    }
    Mark last = marks[count - 1];
    Mark oldest = marks[0];
    long from = Math.max(done, before.sequence());
    double part = (double) (from - before.sequence()) / (oldest.sequence() - before.sequence());
    long doneBytes = before.bytes() + (long) (part * (oldest.bytes() - before.bytes()));
    double seconds = Math.max(0, nowNanos - oldest.nanos()) / 1e9;
    return new Lag(last.sequence() - from, last.bytes() - doneBytes, seconds);
  }

  private void forget(long done) {
    int passed = 0;
    while (passed < count && marks[passed].sequence() <= done) {
      before = marks[passed++];
    }
    if (passed > 0) {
      count -= passed;
      System.arraycopy(marks, passed, marks, 0, count);
    }
    if (count == 0) {
      spacing = SPACING_NANOS;
    }
  }

  /** Joins each two marks, so that the oldest entry of both keeps its age. */
  private void thin() {
    for (int i = 0; i < MARKS / 2; i++) {
      Mark later = marks[2 * i + 1];
      marks[i] = new Mark(later.sequence(), later.bytes(), marks[2 * i].nanos());
    }
    count = MARKS / 2;
    spacing *= 2;
  }
}
