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
  static final int MAX_UNAVAILABLE = 1 << 8;

  private final TreeSet<Long> starts = new TreeSet<>();
  private final TreeSet<Long> unavailable = new TreeSet<>();

  /** The last gap in the sender's own log, both ends included. */
  private long gapFirst = 1;

  private long gapLast;

  /**
   * Takes in the next run of the log.
   *
   * @param offered the end of the run before
   * @return whether there is a gap before it
   * @throws IllegalArgumentException if there is one and the run does not begin with a start
   */
  public boolean onOffered(Frame run, long offered) {
    boolean start = run.isStart();
    if (start) {
      addStart(run.first());
    }
    if (run.first() <= offered + 1 || !start) {
      return false; // the log itself refuses what does not belong there
    }
    gapFirst = offered + 1;
    gapLast = run.first() - 1;
    return true;
  }

  /** Learns starts from entries that were read again; a sender that restarted knew none of them. */
  public void learnStarts(Frame run) {
    for (Frame part : Frames.parts(run, Integer.MAX_VALUE)) {
      if (part.isStart()) {
        addStart(part.first());
      }
    }
  }

  /**
   * An entry that a receiver wanted is gone from the log.
   *
   * @param laterStarts the starts behind it that are still there, in order; at least the first
   */
  public void onUnavailable(long sequence, long[] laterStarts) {
    unavailable.add(sequence);
    if (unavailable.size() > MAX_UNAVAILABLE) {
      unavailable.pollFirst();
    }
    if (laterStarts.length > 0 && laterStarts[0] > sequence) {
      starts.subSet(sequence, laterStarts[0]).clear();
    }
    for (long start : laterStarts) {
      addStart(start);
    }
  }

  private void addStart(long start) {
    starts.add(start);
    if (starts.size() > MAX_STARTS) {
      starts.pollFirst();
    }
  }

  /** Whether an entry is known to be gone. */
  public boolean isUnavailable(long sequence) {
    return (sequence >= gapFirst && sequence <= gapLast) || unavailable.contains(sequence);
  }

  /** How far receivers can have gone if the log ends at a sequence: over the gap behind it, too. */
  public long highestReachable(long offered) {
    return Math.max(offered, gapLast);
  }

  /** The known starts behind an entry, in order. */
  public long[] startsAfter(long sequence) {
    return starts.tailSet(sequence, false).stream().mapToLong(Long::longValue).toArray();
  }
}
