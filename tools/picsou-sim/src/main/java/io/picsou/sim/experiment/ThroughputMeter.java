package io.picsou.sim.experiment;

import io.picsou.core.entry.Frame;
import java.util.Arrays;

/**
 * Measures the rate at which entries reach all correct receivers, or their only receiver in
 * one-shot.
 */
final class ThroughputMeter {
  /**
   * With fewer changes than this, the rate is measured from the first change to the last, and not
   * over the whole period.
   */
  private static final int MIN_CHANGES = 200;

  private static final double NANOS_PER_SECOND = 1e9;

  /** An increasing counter and its rate. */
  private final class Count {
    private long value;
    private long valueBefore;
    private long firstValue;
    private long firstNanos;
    private long lastNanos;
    private long changes;

    void set(long newest, long nowNanos) {
      if (newest <= value) {
        return;
      }
      if (nowNanos < fromNanos) {
        valueBefore = newest;
      } else if (changes++ == 0) {
        firstNanos = nowNanos;
        firstValue = newest;
      }
      value = newest;
      lastNanos = nowNanos;
    }

    double perSecond(long untilNanos) {
      if (changes >= MIN_CHANGES) {
        return (value - valueBefore) * NANOS_PER_SECOND / (untilNanos - fromNanos);
      }
      long nanos = lastNanos - firstNanos;
      return changes < 2 || nanos == 0 ? 0 : (value - firstValue) * NANOS_PER_SECOND / nanos;
    }
  }

  private final long fromNanos;
  private final boolean partitioned;
  private final long[] delivered;
  private final Count everywhere = new Count();
  private final Count quacked = new Count();
  private long entries;

  /**
   * @param fromNanos when the warm-up ends
   * @param partitioned whether each entry goes to one receiver only
   * @param correct which receivers count
   */
  ThroughputMeter(long fromNanos, boolean partitioned, boolean[] correct) {
    this.fromNanos = fromNanos;
    this.partitioned = partitioned;
    this.delivered = new long[correct.length];
    for (int i = 0; i < correct.length; i++) {
      delivered[i] = correct[i] ? 0 : Long.MAX_VALUE;
    }
  }

  void delivered(int receiver, Frame run, long nowNanos) {
    if (delivered[receiver] == Long.MAX_VALUE) {
      return;
    }
    long before = delivered[receiver];
    delivered[receiver] = run.last();
    entries += run.count();
    if (partitioned) {
      everywhere.set(entries, nowNanos);
    } else if (before == everywhere.value) {
      everywhere.set(Arrays.stream(delivered).min().orElse(0), nowNanos);
    }
  }

  /** Records a sender's QUACK. Only the highest one counts. */
  void quacked(long sequence, long nowNanos) {
    quacked.set(sequence, nowNanos);
  }

  long everywhere() {
    return everywhere.value;
  }

  double entriesPerSecond(long untilNanos) {
    return everywhere.perSecond(untilNanos);
  }

  /** Returns 0 for a strategy without acknowledgments. */
  double quacksPerSecond(long untilNanos) {
    return partitioned ? 0 : quacked.perSecond(untilNanos);
  }
}
