package io.picsou.transport.metrics;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows figures among a Connect worker's own metrics. Workers offer that since Kafka 4.1; its API
 * is called by reflection, because the plugins also run where it does not exist.
 */
public final class WorkerMetrics implements Shown {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerMetrics.class);

  /** A worker names them by itself, and refuses them from a plugin. */
  private static final List<String> OWN_TAGS = List.of("connector", "task");

  private final Object metrics;
  private final Class<?> api;
  private final List<MetricName> names = new ArrayList<>();

  private WorkerMetrics(Object metrics, Class<?> api) {
    this.metrics = metrics;
    this.api = api;
  }

  /**
   * Shows figures until the result is closed; does nothing in an older worker.
   *
   * @param type the interface by which Connect's API describes the context
   * @param context what the worker gave to the task
   */
  public static <T> Shown show(Class<T> type, T context, List<Figures> all) {
    try {
      Method offer = type.getMethod("pluginMetrics");
      Object metrics = offer.invoke(context);
      if (metrics == null) {
        return NOTHING;
      }
      WorkerMetrics shown = new WorkerMetrics(metrics, offer.getReturnType());
      for (Figures figures : all) {
        shown.add(figures);
      }
      return shown;
    } catch (NoSuchMethodException e) {
      return NOTHING;
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.warn("The worker does not take the task's metrics; they are shown over JMX alone", e);
      return NOTHING;
    }
  }

  private void add(Figures figures) throws ReflectiveOperationException {
    LinkedHashMap<String, String> tags = new LinkedHashMap<>(figures.tags());
    tags.keySet().removeAll(OWN_TAGS);
    Method name = api.getMethod("metricName", String.class, String.class, LinkedHashMap.class);
    Method add = api.getMethod("addMetric", MetricName.class, MetricValueProvider.class);
    for (Map.Entry<String, Object> figure : figures.values().entrySet()) {
      String key = figure.getKey();
      MetricName metric = (MetricName) name.invoke(metrics, key, figures.meaning(key), tags);
      Gauge<Object> gauge = (config, now) -> figures.values().get(key);
      add.invoke(metrics, metric, gauge);
      names.add(metric);
    }
  }

  @Override
  public void close() {
    try {
      Method remove = api.getMethod("removeMetric", MetricName.class);
      for (MetricName each : names) {
        remove.invoke(metrics, each);
      }
    } catch (ReflectiveOperationException e) {
      LOG.debug("The worker has removed the metrics by itself", e);
    }
  }
}
