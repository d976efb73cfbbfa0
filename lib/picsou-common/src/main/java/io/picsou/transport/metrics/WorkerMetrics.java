package io.picsou.transport.metrics;

import io.picsou.transport.internal.metrics.MetricRegistration;
import java.util.List;

/**
 * Publishes metrics through a Connect worker's plugin metrics.
 *
 * @deprecated Picsou's tasks register their own metrics. In another task, use Kafka's {@code
 *     PluginMetrics}.
 */
@Deprecated
public final class WorkerMetrics implements Shown {
  private final MetricRegistration registration;

  private WorkerMetrics(MetricRegistration registration) {
    this.registration = registration;
  }

  /** Publishes metrics until the result is closed. It does nothing in an older worker. */
  public static <T> Shown show(Class<T> type, T context, List<Figures> all) {
    MetricRegistration registration =
        io.picsou.transport.internal.metrics.WorkerMetrics.register(
            type, context, all.stream().map(Figures::group).toList());
    return registration.equals(MetricRegistration.NONE) ? NOTHING : new WorkerMetrics(registration);
  }

  @Override
  public void close() {
    registration.close();
  }
}
