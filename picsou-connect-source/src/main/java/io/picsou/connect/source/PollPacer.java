package io.picsou.connect.source;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rate of a source task's batches, by telling a poll how long to collect records.
 * Thread-safe.
 */
final class PollPacer {
  private final Duration minInterval;
  private final LongSupplier nanoTime;
  private volatile long dueNanos;

  PollPacer(Duration minInterval, LongSupplier nanoTime) {
    this.minInterval = minInterval;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Records that a poll has returned records. */
  void onBatch() {
    dueNanos = nanoTime.getAsLong() + minInterval.toNanos();
  }

  /** Returns how much longer the current poll should wait for records, in whole milliseconds. */
  Duration linger() {
    long millis = Duration.ofNanos(dueNanos - nanoTime.getAsLong()).toMillis();
    return millis > 0 ? Duration.ofMillis(millis) : Duration.ZERO;
  }
}
