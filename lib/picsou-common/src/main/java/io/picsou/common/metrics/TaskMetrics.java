package io.picsou.common.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Publishes the metrics of a connector's task, both over JMX and through the worker's plugin
 * metrics.
 */
public final class TaskMetrics {
  /** The setting with the connector's name, which workers pass on to tasks. */
  private static final String NAME = "name";

  private TaskMetrics() {}

  /**
   * Publishes metrics until the result is closed.
   *
   * @param kind the type of the metrics, such as source or sink
   * @param props the task's settings
   * @param partition the topic partition that the metrics describe, because a task may have several
   * @param type the Connect interface that the task's context implements
   * @param context the context that the worker gave to the task
   */
  public static <T> MetricRegistration register(
      String kind,
      Map<String, String> props,
      int partition,
      Class<T> type,
      T context,
      List<Supplier<? extends Record>> suppliers) {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("connector", props.getOrDefault(NAME, ""));
    tags.put("partition", Integer.toString(partition));
    List<MetricGroup> groups = List.of(new MetricGroup(kind, tags, suppliers));
    MetricRegistration byJmx = JmxMetrics.register(groups);
    MetricRegistration byWorker = WorkerMetrics.register(type, context, groups);
    return () -> {
      byJmx.close();
      byWorker.close();
    };
  }
}
