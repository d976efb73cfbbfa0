package io.picsou.connect.sink.topic;

import java.util.ArrayDeque;

/**
 * Maps the sequence numbers of entries in flight to the offsets to commit for them.
 *
 * <p>Offsets usually increase by one with each sequence number, and jump only at transaction
 * markers. Each range without a jump is stored as one run. A query discards the runs before it, so
 * the size is bounded by the entries in flight.
 */
final class CommitOffsets {
  private static final long UNKNOWN = -1;

  private static final class Run {
    final long sequence;
    final long offset;
    long count = 1;

    Run(long sequence, long offset) {
      this.sequence = sequence;
      this.offset = offset;
    }

    boolean continuesWith(long nextSequence, long nextOffset) {
      return nextSequence == sequence + count && nextOffset == offset + count;
    }
  }

  private final ArrayDeque<Run> runs = new ArrayDeque<>();
  private long lastResult = UNKNOWN;

  /** Adds a record. Its sequence number must exceed all earlier ones. */
  void add(long sequence, long offset) {
    Run last = runs.peekLast();
    if (last != null && last.continuesWith(sequence, offset)) {
      last.count++;
    } else {
      runs.add(new Run(sequence, offset));
    }
  }

  /**
   * Returns the offset after the last record whose sequence number is at most the given one, or -1
   * if there is none. The argument must never decrease between calls.
   */
  long offsetAfter(long sequence) {
    for (Run run = runs.peek(); run != null && run.sequence <= sequence; run = runs.peek()) {
      long passed = Math.min(run.count, sequence - run.sequence + 1);
      lastResult = run.offset + passed;
      if (passed < run.count) {
        break;
      }
      runs.remove();
    }
    return lastResult;
  }

  /** Returns the number of stored runs. */
  int size() {
    return runs.size();
  }
}
