package io.picsou.transport.loop;

import java.time.Duration;

/**
 * Scales the configured linger time up for endpoints that would otherwise spend their CPU time on
 * many small batches.
 */
public final class LingerTime {
  /**
   * The longest linger time. An endpoint that does not respond for longer looks as if it had
   * failed.
   */
  public static final Duration MAX = Duration.ofMillis(100);

  /**
   * The configured time applies up to this many peers. With more peers, each would get smaller
   * batches.
   */
  public static final int PEERS = 12;

  /** The configured time applies up to this many endpoints per CPU in the process. */
  public static final int ENDPOINTS_PER_CPU = 4;

  private LingerTime() {}

  /** Returns the linger time of an endpoint with the given number of peers, in nanoseconds. */
  public static long nanos(Duration configured, int peers, double endpointsPerCpu) {
    double factor =
        Math.max(1, Math.max((double) peers / PEERS, endpointsPerCpu / ENDPOINTS_PER_CPU));
    return (long) Math.min((double) MAX.toNanos(), configured.toNanos() * factor);
  }
}
