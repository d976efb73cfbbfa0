package io.picsou.lab.bench.replica;

import java.util.Arrays;

/**
 * Records when entries were delivered, as pairs of a sequence and a time. Its size is bounded. Once
 * it is full, each new step replaces the last one, which can only overstate latencies. Not
 * thread-safe.
 */
final class DeliveryTimes {
  /** Each step takes 16 bytes. */
  static final int MAX_STEPS = 1 << 20;

  private final int maxSteps;
  private long[] steps = new long[1 << 12];
  private int used;

  DeliveryTimes() {
    this(MAX_STEPS);
  }

  DeliveryTimes(int maxSteps) {
    this.maxSteps = maxSteps;
  }

  /** Records that all entries up to a sequence were delivered at the given time. */
  void add(long sequence, long nanos) {
    if (used == 2 * maxSteps) {
      used -= 2;
    } else if (used == steps.length) {
      steps = Arrays.copyOf(steps, Math.min(2 * steps.length, 2 * maxSteps));
    }
    steps[used++] = sequence;
    steps[used++] = nanos;
  }

  /** Returns the sequence and the time of each step, alternating. */
  long[] steps() {
    return Arrays.copyOf(steps, used);
  }
}
