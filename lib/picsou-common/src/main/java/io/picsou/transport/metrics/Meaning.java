package io.picsou.transport.metrics;

import io.picsou.transport.internal.metrics.MetricDescription;
import java.util.List;

/**
 * The description of a metric.
 *
 * @deprecated Read the descriptions from the MBeans, or in docs/monitoring.md.
 */
@Deprecated
public record Meaning(List<String> types, String figure, String text) {
  /** The descriptions of all metrics. */
  public static final List<Meaning> ALL =
      MetricDescription.ALL.stream()
          .map(each -> new Meaning(each.types(), each.name(), each.text()))
          .toList();
}
