package io.picsou.transport;

import io.picsou.common.metrics.MetricRegistration;
import io.picsou.common.metrics.TaskMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Publishes why a task makes no progress, for as long as that lasts. Thread-safe. */
public final class StallMetrics implements AutoCloseable {
  private record Stall(double seconds, String reason) {}

  private final Supplier<MetricRegistration> publisher;
  private volatile Stall stall;
  private MetricRegistration registration;
  private boolean closed;

  /**
   * Prepares the metrics of one partition of a task.
   *
   * @param type the Connect interface that the task's context implements
   */
  public <T> StallMetrics(Map<String, String> settings, int partition, Class<T> type, T context) {
    this.publisher =
        () ->
            TaskMetrics.register("stall", settings, partition, type, context, List.of(() -> stall));
  }

  /**
   * Publishes the stall, or withdraws it.
   *
   * @param reason null if the task makes progress
   */
  public synchronized void update(String reason, Duration duration) {
    if (reason != null && !closed) {
      stall = new Stall(duration.toMillis() / 1e3, reason);
      registration = registration == null ? publisher.get() : registration;
    } else if (registration != null) {
      registration.close();
      registration = null;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    update(null, Duration.ZERO);
  }
}
