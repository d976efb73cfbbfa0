package io.picsou.common.metrics;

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
 * Publishes metrics through a Connect worker's plugin metrics, which exist since Kafka 4.1. The API
 * is called by reflection, because the plugins also run in older workers.
 */
public final class WorkerMetrics implements MetricRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerMetrics.class);

  /** The tags that a worker adds itself, and rejects from a plugin. */
  private static final List<String> WORKER_TAGS = List.of("connector", "task");

  private final Object metrics;
  private final Class<?> api;
  private final List<MetricName> names = new ArrayList<>();

  private WorkerMetrics(Object metrics, Class<?> api) {
    this.metrics = metrics;
    this.api = api;
  }

  /**
   * Publishes metrics until the result is closed. It does nothing in an older worker.
   *
   * @param type the Connect interface that the task's context implements
   * @param context the context that the worker gave to the task
   */
  public static <T> MetricRegistration register(Class<T> type, T context, List<MetricGroup> all) {
    try {
      Method pluginMetrics = type.getMethod("pluginMetrics");
      Object metrics = pluginMetrics.invoke(context);
      if (metrics == null) {
        return NONE;
      }
      WorkerMetrics registration = new WorkerMetrics(metrics, pluginMetrics.getReturnType());
      for (MetricGroup group : all) {
        registration.add(group);
      }
      return registration;
    } catch (NoSuchMethodException e) {
      return NONE;
    } catch (ReflectiveOperationException | RuntimeException e) {
      // The runner implements the older API, but the command puts the newer one on its class path.
      if (!(e.getCause() instanceof AbstractMethodError)) {
        LOG.warn("The worker rejected the task's metrics; they are available only over JMX", e);
      }
      return NONE;
    }
  }

  private void add(MetricGroup group) throws ReflectiveOperationException {
    LinkedHashMap<String, String> tags = new LinkedHashMap<>(group.tags());
    tags.keySet().removeAll(WORKER_TAGS);
    Method name = api.getMethod("metricName", String.class, String.class, LinkedHashMap.class);
    Method add = api.getMethod("addMetric", MetricName.class, MetricValueProvider.class);
    for (Map.Entry<String, Object> value : group.values().entrySet()) {
      String key = value.getKey();
      MetricName metric =
          (MetricName) name.invoke(metrics, key, MetricDescription.of(group.type(), key), tags);
      Gauge<Object> gauge = (config, now) -> group.values().get(key);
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
      LOG.debug("The worker has already removed the metrics", e);
    }
  }
}
