package io.picsou.transport.metrics;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Publishes the metrics of a connector's task, both over JMX and through the worker.
 *
 * @deprecated Picsou's tasks register their own metrics. In another task, use Kafka's {@code
 *     PluginMetrics}.
 */
@Deprecated
public final class TaskMetrics {
  private TaskMetrics() {}

  /** Publishes metrics until the result is closed. */
  public static <T> Shown show(
      String kind,
      Map<String, String> props,
      int partition,
      Class<T> type,
      T context,
      List<Supplier<? extends Record>> suppliers) {
    return io.picsou.transport.internal.metrics.TaskMetrics.register(
            kind, props, partition, type, context, suppliers)
        ::close;
  }
}
