package io.picsou.connect.sink.internal.link;

import io.picsou.core.entry.Frame;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Looks for starts of snapshots behind an entry that is gone from the topic, because a receiver can
 * go on there. Remembers what it found last: several receivers may lack the same. A long search
 * takes several turns.
 */
public final class SnapshotStartSearch {
  /** The most that is read in one turn. */
  static final long BUDGET_BYTES = 64L << 20;

  private static final long NONE = 0;

  private final boolean all;
  private final List<Long> starts = new ArrayList<>();

  /** What is gone: from the first of these, and before the second. */
  private long gone = NONE;

  private long there = NONE;

  private boolean done;

  /** Whether the sender takes nothing from the front on, and cannot learn of later starts. */
  private boolean blocked;

  /** Whether what was found is of use, but later starts may be needed, too. */
  private boolean open;

  private long nextOffset;
  private long budget;

  /**
   * @param all whether to find all starts up to the front of the topic instead of one. Where
   *     senders may lie, several of them have to name the same start
   */
  public SnapshotStartSearch(boolean all) {
    this.all = all;
  }

  /**
   * Begins anew.
   *
   * @param next the first entry behind the one that is gone
   */
  void begin(long sequence, long next) {
    gone = sequence;
    there = next;
    done = false;
    open = false;
    starts.clear();
    resume();
  }

  /** The sender takes nothing more, so it does not learn of later starts that may be needed. */
  void reopen() {
    done &= !all && !starts.isEmpty();
  }

  /** Whether it was interrupted while it looked for what is behind an entry. */
  boolean isUnderWay(long sequence) {
    return !done && isGone(sequence);
  }

  /** Begins another turn; returns the offset to read from. */
  public long resume() {
    budget = BUDGET_BYTES;
    return nextOffset;
  }

  /** Whether an entry is known to be gone, and {@link #starts} are those behind it. */
  boolean knows(long sequence) {
    return done && isGone(sequence);
  }

  private boolean isGone(long sequence) {
    return sequence >= gone && sequence < there;
  }

  /** The starts that were found, in order. */
  long[] starts() {
    return starts.stream().mapToLong(Long::longValue).toArray();
  }

  /**
   * Takes the next record.
   *
   * @param front the last entry that the task has read
   * @param blocked whether the sender takes none from there on
   * @return whether to go on
   */
  public boolean take(Frame entries, SinkRecord record, long front, boolean blocked) {
    nextOffset = record.kafkaOffset() + 1;
    budget -= entries.sizeBytes();
    if (entries.isStart()) {
      starts.add(entries.first());
    }
    boolean found = !starts.isEmpty();
    boolean passed = entries.last() >= front;
    done = (found && !all) || (passed && !blocked);
    open = found && passed && blocked;
    this.blocked = blocked;
    return !done && budget > 0;
  }

  /** The topic has no more records. */
  void end() {
    done = !blocked;
    open = blocked;
  }

  /** Whether the search is over, or {@link #starts} are of use before it is. */
  boolean hasAnswer() {
    return done || open;
  }
}
