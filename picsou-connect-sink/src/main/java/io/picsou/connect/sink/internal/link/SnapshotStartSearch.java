package io.picsou.connect.sink.internal.link;

import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Searches the topic for snapshots that start after a missing entry, because a receiver can resume
 * there. The last result is cached, because several receivers may lack the same entry. A long
 * search is spread over several replays.
 *
 * <p>If there is no snapshot, a new receiver may also begin where the source began in a trimmed
 * log. Its sink fails unless the target has the earlier entries.
 */
public final class SnapshotStartSearch {
  /** The maximum number of bytes that one replay reads. */
  static final long BUDGET_BYTES = 64L << 20;

  private final boolean findAll;
  private final List<Long> starts = new ArrayList<>();

  /** The missing entries, from missingFrom (inclusive) to missingUntil (exclusive). */
  private long missingFrom;

  private long missingUntil;

  /** The entry at which a new receiver can begin without a snapshot, or 0. */
  private long beginning;

  private boolean done;

  /**
   * True if the sender accepts no more entries, so that it cannot see later snapshots by itself.
   */
  private boolean blocked;

  /** True if the starts found so far should be reported, although later ones may be needed too. */
  private boolean hasPartialResult;

  private long nextOffset;
  private long budget;

  /**
   * @param findAll whether to find all starts up to the head, instead of only the first. If senders
   *     may be Byzantine, a receiver needs several of them to report the same start
   */
  public SnapshotStartSearch(boolean findAll) {
    this.findAll = findAll;
  }

  /**
   * Starts a new search.
   *
   * @param sequence the missing entry
   * @param next the first later entry that the topic has
   */
  void begin(long sequence, long next) {
    missingFrom = sequence;
    missingUntil = next;
    beginning = 0;
    done = false;
    hasPartialResult = false;
    starts.clear();
    resume();
  }

  /**
   * Lets a finished search continue, unless it has found the one start that it needed. Call it when
   * the sender is blocked, and so will not see later snapshots by itself.
   */
  void reopen() {
    if (findAll || starts.isEmpty()) {
      done = false;
    }
  }

  /** Returns true if a search for this missing entry has begun but not finished. */
  boolean isInProgress(long sequence) {
    return !done && isMissing(sequence);
  }

  /** Resets the byte budget for another replay, and returns the offset to read from. */
  public long resume() {
    budget = BUDGET_BYTES;
    return nextOffset;
  }

  /**
   * Returns true if the entry is known to be missing, and {@link #starts} is the complete result.
   */
  boolean hasResultFor(long sequence) {
    return done && isMissing(sequence);
  }

  private boolean isMissing(long sequence) {
    return sequence >= missingFrom && sequence < missingUntil;
  }

  /** Returns the sequence numbers of the snapshot starts found, in ascending order. */
  long[] starts() {
    return starts.stream().mapToLong(Long::longValue).toArray();
  }

  /**
   * Examines the next record.
   *
   * @param head the last entry that the task has read outside of replays
   * @param blocked whether the sender accepts no more entries
   * @return true if this replay should continue
   */
  public boolean accept(Frame entries, SinkRecord record, long head, boolean blocked) {
    nextOffset = record.kafkaOffset() + 1;
    budget -= entries.sizeBytes();
    // Records may repeat, and may be older than the missing entry.
    long previous = starts.isEmpty() ? missingFrom : starts.get(starts.size() - 1);
    if (entries.isStart() && entries.first() > previous) {
      starts.add(entries.first());
    }
    if (missingFrom == 1
        && entries.first() == missingUntil
        && TopicLog.beginsTrimmedLog(entries, record)) {
      beginning = entries.first();
      missingUntil = 2; // The result does not hold for a receiver that has entries.
    }
    boolean reachedHead = entries.last() >= head;
    if (reachedHead && starts.isEmpty() && beginning > 0) {
      starts.add(beginning);
    }
    boolean found = !starts.isEmpty();
    done = (found && !findAll) || (reachedHead && !blocked);
    hasPartialResult = found && reachedHead && blocked;
    this.blocked = blocked;
    return !done && budget > 0;
  }

  /** Records that the search has reached the end of the topic. */
  void end() {
    done = !blocked;
    hasPartialResult = blocked;
  }

  /** Returns true if {@link #starts} should be reported, as a complete or a partial result. */
  boolean hasAnswer() {
    return done || hasPartialResult;
  }
}
