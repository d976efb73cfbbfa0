package io.picsou.etcd.client.scan;

import java.time.Duration;

/**
 * Throttles a scan, to leave capacity for the cluster's other clients. After each page, the reader
 * pauses for as long as the cluster worked on it. That time is estimated as the latency minus the
 * lowest latency so far, which is mostly the network's. A busy cluster is slower, and so gets
 * longer pauses. Not thread-safe.
 */
public final class ScanThrottle {
  /** Pauses are capped, because a high latency can have other causes, such as a slow link. */
  static final Duration MAX_PAUSE = Duration.ofMillis(500);

  private long fastestNanos = Long.MAX_VALUE;

  /** Returns how long to pause after a response with this latency. */
  public Duration pauseAfter(long latencyNanos) {
    fastestNanos = Math.min(fastestNanos, latencyNanos);
    return Duration.ofNanos(Math.min(latencyNanos - fastestNanos, MAX_PAUSE.toNanos()));
  }
}
