package io.picsou.transport.metrics;

import io.picsou.transport.internal.metrics.MetricDescription;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A group of metrics.
 *
 * @deprecated Use {@link MetricGroup}.
 */
@Deprecated
public record Figures(
    String type, Map<String, String> tags, List<Supplier<? extends Record>> suppliers) {
  /** Returns the current values by metric name. */
  public Map<String, Object> values() {
    return group().values();
  }

  /** Returns the description of a metric. */
  public String meaning(String name) {
    return MetricDescription.of(type, name);
  }

  MetricGroup group() {
    return new MetricGroup(type, tags, suppliers);
  }
}
