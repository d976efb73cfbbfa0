package io.picsou.sim.node;

import io.picsou.core.entry.Frame;
import java.util.BitSet;
import java.util.stream.LongStream;

/** One sender's copy of the log, which may lack entries. */
public final class LogCopy {
  private final CommittedLog log;
  private final BitSet lost = new BitSet();

  LogCopy(CommittedLog log) {
    this.log = log;
  }

  /** Removes an inclusive range of entries. */
  public void lose(long first, long last) {
    if (first <= last) {
      lost.set((int) first, (int) last + 1);
    }
  }

  /** Whether it has an entry that is committed. */
  public boolean has(long sequence) {
    return !lost.get((int) sequence);
  }

  /** The first entry from a sequence on that it has or will have. */
  long next(long sequence) {
    return lost.nextClearBit((int) sequence);
  }

  /** The starts of snapshots in a range that it has; both ends included. */
  public long[] starts(long first, long last) {
    return LongStream.rangeClosed(first, last).filter(k -> has(k) && log.isStart(k)).toArray();
  }

  /**
   * Returns consecutive entries, starting with one that this copy has. The frame ends before a gap
   * or a snapshot start.
   */
  Frame run(long from, long most) {
    long to = from;
    while (to < most && has(to + 1) && !log.isStart(to + 1)) {
      to++;
    }
    return log.run(from, to);
  }
}
