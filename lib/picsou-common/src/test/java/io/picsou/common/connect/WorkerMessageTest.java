package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.metrics.JmxMetrics;
import io.picsou.common.metrics.MetricGroup;
import io.picsou.common.metrics.MetricRegistration;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.NotEmpty;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class WorkerMessageTest {
  private record Stall(double seconds, String reason) {}

  /** A worker would resolve a reference to a config provider before the plugin sees it. */
  @Property(seed = "1", tries = 300)
  void anyTextSurvivesWithoutLookingLikeAReference(
      @ForAll @Size(max = 4) Map<@NotEmpty String, String> fields) {
    WorkerMessage message = new WorkerMessage(fields);

    assertThat(message.toString()).doesNotContain("${");
    assertThat(WorkerMessage.parse(message.toString())).isEqualTo(message);
  }

  @Test
  void aValidationReportsOnlyTheMetricsOfTheNamedConnectors() {
    String question = WorkerMessage.of(Map.of(MetricsReport.NAMES, "a \"b\",link")).toString();
    try (MetricRegistration unused = JmxMetrics.register(List.of(stall("a \"b\""), stall("a")))) {
      List<Object> answers =
          MetricsReport.setting()
              .definition()
              .validate(Map.of(MetricsReport.SETTING, question))
              .get(0)
              .recommendedValues();

      assertThat(answers)
          .map(each -> WorkerMessage.parse((String) each).fields())
          .containsExactly(
              Map.of("type", "stall", "connector", "a \"b\"", "Seconds", "1.5", "Reason", "x=y&z"));
    }
  }

  private static MetricGroup stall(String connector) {
    return new MetricGroup(
        "stall", Map.of("connector", connector), List.of(() -> new Stall(1.5, "x=y&z")));
  }
}
