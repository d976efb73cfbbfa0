package io.picsou.transport.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Shows what a connector's task has to tell, over JMX and among the worker's metrics. */
public final class TaskMetrics {
  /** Connect's own setting; workers pass it on to tasks. */
  private static final String NAME = "name";

  private TaskMetrics() {}

  /**
   * Shows figures until the result is closed.
   *
   * @param kind source or sink
   * @param props the task's settings
   * @param partition that of the topic, because a task may have several
   * @param type the interface by which Connect's API describes the context
   * @param context what the worker gave to the task
   */
  public static <T> Shown show(
      String kind,
      Map<String, String> props,
      int partition,
      Class<T> type,
      T context,
      List<Supplier<? extends Record>> suppliers) {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("connector", props.getOrDefault(NAME, ""));
    tags.put("partition", Integer.toString(partition));
    List<Figures> figures = List.of(new Figures(kind, tags, suppliers));
    Shown byJmx = JmxBean.show(figures);
    Shown byWorker = WorkerMetrics.show(type, context, figures);
    return () -> {
      byJmx.close();
      byWorker.close();
    };
  }
}
