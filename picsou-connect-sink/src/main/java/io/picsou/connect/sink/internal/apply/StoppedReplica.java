package io.picsou.connect.sink.internal.apply;

import java.time.Duration;

/**
 * A replica whose target has failed, while the other replicas of its connector continue. It opens
 * the target again at intervals, as a restart would, and counts as stopped until that has helped.
 *
 * @param reason the failure and its remedy
 * @param applied the last entry that the target had when it failed
 * @param failedNanos the time of the last attempt
 */
public record StoppedReplica(String reason, long applied, long failedNanos) {
  public static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  public boolean isDue(long nowNanos) {
    return nowNanos - failedNanos >= RETRY_INTERVAL.toNanos();
  }
}
