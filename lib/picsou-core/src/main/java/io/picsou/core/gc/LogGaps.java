package io.picsou.core.gc;

import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.util.TreeSet;

/**
 * What a sender cannot give any more, because its log has a gap or no longer reaches back far
 * enough, and the starts of snapshots at which a receiver can go on instead (docs/protocol.md,
 * section 7). Not thread-safe.
 */
public final class LogGaps {
  /** The most starts that are remembered; the oldest go. */
  static final int MAX_STARTS = 1 << 10;

  /** The most entries that are remembered as gone. */
  static final int MAX_GONE = 1 << 8;

  private final TreeSet<Long> starts = new TreeSet<>();
  private final TreeSet<Long> gone = new TreeSet<>();

  /** The last gap in the sender's own log, both ends included. */
  private long first = 1;

  private long last;

  /**
   * Takes in the next run of the log.
   *
   * @param offered the end of the run before
   * @return whether there is a gap before it
   * @throws IllegalArgumentException if there is one and the run does not begin with a start
   */
  public boolean isBefore(Frame run, long offered) {
    boolean start = run.isStart();
    if (start) {
      add(run.first());
    }
    if (run.first() <= offered + 1 || !start) {
      return false; // the log itself refuses what does not belong there
    }
    first = offered + 1;
    last = run.first() - 1;
    return true;
  }

  /** Learns starts from entries that were read again; a sender that restarted knew none of them. */
  public void read(Frame run) {
    for (Frame part : Frames.parts(run, Integer.MAX_VALUE)) {
      if (part.isStart()) {
        add(part.first());
      }
    }
  }

  /**
   * An entry that a receiver wanted is gone from the log.
   *
   * @param behind the starts behind it that are still there, in order; at least the first
   */
  public void gone(long sequence, long[] behind) {
    gone.add(sequence);
    if (gone.size() > MAX_GONE) {
      gone.pollFirst();
    }
    if (behind.length > 0 && behind[0] > sequence) {
      starts.subSet(sequence, behind[0]).clear();
    }
    for (long start : behind) {
      add(start);
    }
  }

  private void add(long start) {
    starts.add(start);
    if (starts.size() > MAX_STARTS) {
      starts.pollFirst();
    }
  }

  /** Whether an entry is known to be gone. */
  public boolean have(long sequence) {
    return (sequence >= first && sequence <= last) || gone.contains(sequence);
  }

  /** How far receivers can have gone if the log ends at a sequence: over the gap behind it, too. */
  public long end(long offered) {
    return Math.max(offered, last);
  }

  /** The known starts behind an entry, in order. */
  public long[] startsBehind(long sequence) {
    return starts.tailSet(sequence, false).stream().mapToLong(Long::longValue).toArray();
  }
}
