package io.picsou.bench.replica;

import java.util.Arrays;

/**
 * Which entries a receiver has where there may be gaps: runs of consecutive sequences, in ascending
 * order. A billion entries in turns of two thousand take a few megabytes. Not thread-safe.
 */
public final class SequenceRuns {
  private static final int START = 64;

  /** First and last of each run, one after the other. */
  private long[] bounds;

  private int used;

  /** None yet. */
  public SequenceRuns() {
    this(new long[START], 0);
  }

  private SequenceRuns(long[] bounds, int used) {
    this.bounds = bounds;
    this.used = used;
  }

  /** Those that {@link #bounds} told of. */
  public static SequenceRuns of(long[] bounds) {
    return new SequenceRuns(bounds.clone(), bounds.length);
  }

  /**
   * Adds a run, both ends included.
   *
   * @throws IllegalArgumentException if it does not lie behind all others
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

  /** The last sequence, or 0. */
  public long last() {
    return used == 0 ? 0 : bounds[used - 1];
  }

  /** How many sequences there are. */
  public long count() {
    long count = 0;
    for (int at = 0; at < used; at += 2) {
      count += bounds[at + 1] - bounds[at] + 1;
    }
    return count;
  }

  /** First and last of each run, one after the other. */
  public long[] bounds() {
    return Arrays.copyOf(bounds, used);
  }

  /** Takes runs, both ends included. */
  @FunctionalInterface
  public interface Taker {
    void take(long first, long last);
  }

  /** Looks at one place after the other, upwards, without starting anew for each. */
  public final class Walk {
    private int at;

    /** Whether there is a sequence. */
    public boolean contains(long sequence) {
      skip(sequence);
      return at < used && bounds[at] <= sequence;
    }

    /** Tells what there is of a range, both ends included. */
    public void within(long from, long to, Taker taker) {
      skip(from);
      for (int next = at; next < used && bounds[next] <= to; next += 2) {
        taker.take(Math.max(from, bounds[next]), Math.min(to, bounds[next + 1]));
      }
    }

    private void skip(long below) {
      while (at < used && bounds[at + 1] < below) {
        at += 2;
      }
    }
  }
}
