package io.picsou.connect.source;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rate of a source task's transactions, by telling a poll how long to collect records.
 *
 * <p>A task cannot ask whether its worker uses transactions. However, the worker reports each
 * commit, so only a poll that follows a commit lingers. Without transactions that is one poll in
 * each {@code offset.flush.interval.ms}. Any thread may call {@link #onCommit}, and one thread the
 * other methods.
 */
final class PollPacer {
  private final Duration minInterval;
  private final LongSupplier nanoTime;
  private long dueNanos;
  private volatile boolean committed;

  PollPacer(Duration minInterval, LongSupplier nanoTime) {
    this.minInterval = minInterval;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Records that a poll has returned records. */
  void onBatch() {
    committed = false;
    dueNanos = nanoTime.getAsLong() + minInterval.toNanos();
  }

  /** Records that the worker has committed. */
  void onCommit() {
    committed = true;
  }

  /** Returns how much longer the current poll should wait for records, in whole milliseconds. */
  Duration linger() {
    long millis = Duration.ofNanos(dueNanos - nanoTime.getAsLong()).toMillis();
    return committed && millis > 0 ? Duration.ofMillis(millis) : Duration.ZERO;
  }
}
