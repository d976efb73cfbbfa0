package io.picsou.connect.source;

import io.picsou.common.Time;
import io.picsou.common.Timer;
import java.time.Duration;

/**
 * Limits the rate of a source task's batches, by telling a poll how long to collect records.
 * Thread-safe.
 */
final class PollPacer {
  private final Duration minInterval;
  private final Time time;
  private volatile Timer due;

  PollPacer(Duration minInterval, Time time) {
    this.minInterval = minInterval;
    this.time = time;
    this.due = time.timer(Duration.ZERO);
  }

  /** Records that a poll has returned records. */
  void onBatch() {
    due = time.timer(minInterval);
  }

  /** Returns how much longer the current poll should wait for records, in whole milliseconds. */
  Duration linger() {
    return Duration.ofMillis(due.remaining().toMillis());
  }
}
