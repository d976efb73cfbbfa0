package io.picsou.connect.sink;

import io.picsou.transport.StallMetrics;
import java.time.Duration;

/**
 * A partition that is no longer read because of an invalid record. It counts as stalled until it is
 * revoked or the task stops.
 */
record StoppedPartition(StallMetrics stall, String reason, long sinceNanos) {
  /** Updates the metrics of the stall. */
  void publish(long nowNanos) {
    stall.update(reason, Duration.ofNanos(nowNanos - sinceNanos));
  }

  void close() {
    stall.close();
  }
}
