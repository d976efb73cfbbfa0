package io.picsou.core.gc;

import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the entries that a sender cannot supply, because its log has a gap or they were deleted.
 * It also tracks the snapshot starts at which a receiver can resume instead (docs/protocol.md,
 * section 7). Not thread-safe.
 *
 * <p>At a gap in its own log, a sender waits until the QUACK reaches the snapshot start, because
 * other senders may have the entries and no window spans a gap. The first entry of a trimmed log
 * counts as a start for receivers that lack entry 1, whose sinks must have the earlier entries.
 */
public final class LogGaps {
  /** The maximum number of remembered snapshot starts. The lowest are evicted first. */
  static final int MAX_STARTS = 1 << 10;

  /** The maximum number of entries that are remembered as unavailable. */
  static final int MAX_UNAVAILABLE = 1 << 8;

  private final TreeSet<Long> starts = new TreeSet<>();
  private final Set<Long> unavailable = new LinkedHashSet<>();

  /** The last gap in the sender's own log, both ends included. */
  private long gapFirst = 1;

  private long gapLast;

  /**
   * Records the snapshot start, if any, at which the next frame of the log begins, and the gap
   * before it.
   *
   * @param offered the last sequence number before this frame
   * @return whether the frame is a snapshot start that follows a gap
   */
  public boolean onOffered(Frame run, long offered) {
    boolean start = run.isStart();
    if (start) {
      addStart(run.first());
    }
    if (run.first() <= offered + 1 || !start) {
      // SentLog rejects any other frame that is out of sequence.
      return false;
    }
    gapFirst = offered + 1;
    gapLast = run.first() - 1;
    return true;
  }

  /**
   * Learns from entries that were reread. A restarted sender has no other way to know old snapshot
   * starts. An entry that was unavailable may also have been written again.
   */
  public void onHistory(Frame run) {
    unavailable.removeIf(each -> each >= run.first() && each <= run.last());
    for (Frame part : Frames.parts(run, Integer.MAX_VALUE)) {
      if (part.isStart()) {
        addStart(part.first());
      }
    }
  }

  /**
   * Records that the log no longer has an entry that a receiver needs.
   *
   * @param laterStarts the snapshot starts after it that the log still has, in order; it must
   *     include the first of them
   */
  public void onUnavailable(long sequence, long[] laterStarts) {
    unavailable.add(sequence);
    if (unavailable.size() > MAX_UNAVAILABLE) {
      unavailable.remove(unavailable.iterator().next());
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

  public boolean isUnavailable(long sequence) {
    return (sequence >= gapFirst && sequence <= gapLast) || unavailable.contains(sequence);
  }

  /**
   * Returns the highest sequence number that receivers can have reached. They may have crossed a
   * gap that follows {@code offered}.
   */
  public long highestReachable(long offered) {
    return Math.max(offered, gapLast);
  }

  /** Returns the known snapshot starts after an entry, in order. */
  public long[] startsAfter(long sequence) {
    return starts.tailSet(sequence, false).stream().mapToLong(Long::longValue).toArray();
  }
}
