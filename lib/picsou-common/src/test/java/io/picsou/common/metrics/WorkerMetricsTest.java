package io.picsou.common.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.junit.jupiter.api.Test;

/**
 * Imitates the plugin metrics API of Kafka 4.1 from its documentation, because the project compiles
 * against an older release.
 */
class WorkerMetricsTest {
  private record Count(long connections) {}

  private static final MetricGroup METRICS =
      new MetricGroup("sink", Map.of("connector", "c", "link", "a"), List.of(() -> new Count(7)));

  /** The task context of a worker before 4.1. */
  public interface OldContext {}

  /** The task context of a newer worker. */
  public interface NewContext {
    Metrics pluginMetrics();
  }

  /** The API through which that worker accepts metrics. */
  public static class Metrics {
    final Map<MetricName, MetricValueProvider<?>> all = new LinkedHashMap<>();

    @SuppressWarnings("NonApiType") // This is the signature in Kafka's interface.
    public MetricName metricName(String name, String text, LinkedHashMap<String, String> tags) {
      assertThat(tags).doesNotContainKeys("connector", "task");
      return new MetricName(name, "plugins", text, tags);
    }

    public void addMetric(MetricName name, MetricValueProvider<?> value) {
      assertThat(all.put(name, value)).isNull();
    }

    public void removeMetric(MetricName name) {
      assertThat(all.remove(name)).isNotNull();
    }
  }

  @Test
  void doesNothingInAnOlderWorker() {
    OldContext context = new OldContext() {};

    assertThat(WorkerMetrics.register(OldContext.class, context, List.of(METRICS)))
        .isSameAs(MetricRegistration.NONE);
  }

  @Test
  void publishesMetricsInANewerWorker() {
    Metrics metrics = new Metrics();
    MetricRegistration registration =
        WorkerMetrics.register(NewContext.class, () -> metrics, List.of(METRICS));

    assertThat(metrics.all)
        .hasSize(1)
        .allSatisfy((name, value) -> {
          assertThat(name.name()).isEqualTo("Connections");
          assertThat(name.tags()).isEqualTo(Map.of("link", "a"));
          assertThat(((Gauge<?>) value).value(null, 0)).isEqualTo(7L);
        });

    registration.close();
    assertThat(metrics.all).isEmpty();
  }

  @Test
  void aWorkerThatRefusesThemDoesNotStopTheTask() {
    Metrics metrics =
        new Metrics() {
          @Override
          public void addMetric(MetricName name, MetricValueProvider<?> value) {
            throw new IllegalArgumentException("no more");
          }
        };

    assertThat(WorkerMetrics.register(NewContext.class, () -> metrics, List.of(METRICS)))
        .isSameAs(MetricRegistration.NONE);
  }
}
