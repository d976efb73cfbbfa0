package io.picsou.lab.bench.replica;

import java.util.Arrays;

/**
 * A set of sequences, stored as ascending runs of consecutive ones. It records which entries a
 * receiver got if there may be gaps. A billion entries in stripes of 2,000 take a few megabytes.
 * Not thread-safe.
 */
public final class SequenceRuns {
  private static final int INITIAL_CAPACITY = 64;

  /** The first and the last sequence of each run, alternating. */
  private long[] bounds;

  private int used;

  /** Creates an empty set. */
  public SequenceRuns() {
    this(new long[INITIAL_CAPACITY], 0);
  }

  private SequenceRuns(long[] bounds, int used) {
    this.bounds = bounds;
    this.used = used;
  }

  /** Restores a set from the result of {@link #bounds}. */
  public static SequenceRuns of(long[] bounds) {
    return new SequenceRuns(bounds.clone(), bounds.length);
  }

  /**
   * Adds a run, including both ends.
   *
   * @throws IllegalArgumentException if it does not come after all other runs
   */
  public void add(long first, long last) {
    if (first <= last() || last < first) {
      throw new IllegalArgumentException(first + " to " + last + " added after " + last());
    }
    if (used > 0 && first == last() + 1) {
      bounds[used - 1] = last;
      return;
    }
    if (used == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * used);
    }
    bounds[used++] = first;
    bounds[used++] = last;
  }

  /** Returns the last sequence, or 0 if the set is empty. */
  public long last() {
    return used == 0 ? 0 : bounds[used - 1];
  }

  /** Returns the number of sequences. */
  public long count() {
    long count = 0;
    for (int at = 0; at < used; at += 2) {
      count += bounds[at + 1] - bounds[at] + 1;
    }
    return count;
  }

  /** Returns the first and the last sequence of each run, alternating. */
  public long[] bounds() {
    return Arrays.copyOf(bounds, used);
  }

  /** Receives runs, including both ends. */
  @FunctionalInterface
  public interface RunConsumer {
    void accept(long first, long last);
  }

  /**
   * A cursor for lookups in ascending order, each of which continues where the previous one
   * stopped.
   */
  public final class Cursor {
    private int at;

    /** Returns true if the set contains the sequence. */
    public boolean contains(long sequence) {
      skip(sequence);
      return at < used && bounds[at] <= sequence;
    }

    /** Passes the parts of all runs that lie within an inclusive range to the consumer. */
    public void within(long from, long to, RunConsumer consumer) {
      skip(from);
      for (int next = at; next < used && bounds[next] <= to; next += 2) {
        consumer.accept(Math.max(from, bounds[next]), Math.min(to, bounds[next + 1]));
      }
    }

    private void skip(long below) {
      while (at < used && bounds[at + 1] < below) {
        at += 2;
      }
    }
  }
}
