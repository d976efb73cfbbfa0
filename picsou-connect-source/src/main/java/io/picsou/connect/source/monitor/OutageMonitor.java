package io.picsou.connect.source.monitor;

import io.picsou.transport.StallMetrics;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a log that a task cannot read, as a stall and with a warning. One thread at a time may
 * update it, and any thread may close it.
 */
public final class OutageMonitor implements AutoCloseable {
  /** A shorter outage is normal, such as while an application creates or replaces its file. */
  private static final Duration THRESHOLD = Duration.ofSeconds(5);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(OutageMonitor.class);

  private final StallMetrics metrics;
  private final int replica;
  private final String remedy;

  /** When the outage began, or null if there is none. */
  private Long beganNanos;

  private Duration nextWarning = THRESHOLD;

  public OutageMonitor(
      SourceTaskContext context, Map<String, String> settings, int replica, String remedy) {
    this.metrics = new StallMetrics(settings, replica, SourceTaskContext.class, context);
    this.replica = replica;
    this.remedy = remedy;
  }

  /** Records why a read has failed, or null if it has succeeded. */
  public void update(String outage, long nowNanos) {
    if (outage == null) {
      beganNanos = null;
      nextWarning = THRESHOLD;
      metrics.update(null, Duration.ZERO);
      return;
    }
    if (beganNanos == null) {
      beganNanos = nowNanos;
    }
    Duration waited = Duration.ofNanos(nowNanos - beganNanos);
    String reason = outage + ". " + remedy;
    if (waited.compareTo(THRESHOLD) >= 0) {
      metrics.update(reason, waited);
    }
    if (waited.compareTo(nextWarning) >= 0) {
      nextWarning = waited.plus(WARNING_INTERVAL);
      LOG.warn("Replica {} has waited for {} s: {}", replica, waited.toSeconds(), reason);
    }
  }

  @Override
  public void close() {
    metrics.close();
  }
}
