package io.picsou.connect.sink.topic;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures for how long a destination has needed the same missing entry, and logs each gap once.
 * Not thread-safe.
 */
public final class GapTimer {
  private static final Logger LOG = LoggerFactory.getLogger(GapTimer.class);

  private long entry;
  private long sinceNanos;
  private long loggedEnd;

  /** Returns the time since the first call for the gap's first entry. */
  public Duration waited(Gap gap, long nowNanos) {
    if (gap.first() != entry) {
      entry = gap.first();
      sinceNanos = nowNanos;
    }
    if (gap.end() != loggedEnd) {
      loggedEnd = gap.end();
      LOG.warn("Waiting for another replica or a snapshot. {}", gap.describe());
    }
    return Duration.ofNanos(nowNanos - sinceNanos);
  }

  /**
   * Starts over. Call it while the destination is unreachable, because no replica can supply an
   * entry then.
   */
  public void reset() {
    entry = 0;
  }
}
