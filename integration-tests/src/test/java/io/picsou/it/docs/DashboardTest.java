package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.metrics.MetricDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the dashboard and the alerts query only metrics that the JMX exporter publishes. */
class DashboardTest {
  private static final Path EXAMPLES = Path.of("..", "examples");
  private static final Pattern RULE =
      Pattern.compile("pattern: '(.+)'\\n(?:.*\\n)*?    name: (\\S+)\\n    type: (\\w+)");

  /** It skips the alternative names of other exporters' rules. */
  private static final Pattern METRIC =
      Pattern.compile("\\b(?:picsou|kafka)_(?!connect_worker_|connect_connect_)\\w+");

  @Test
  void theDashboardQueriesOnlyExportedMetrics() throws IOException {
    JsonNode board = new ObjectMapper().readTree(EXAMPLES.resolve("grafana/link.json").toFile());
    String expressions = String.join("\n", board.findValuesAsText("expr"));

    assertThat(metricNames(expressions)).hasSizeGreaterThan(10).isSubsetOf(exported());
    assertThat(metricNames(board.findValuesAsText("query").toString())).isSubsetOf(exported());
  }

  @Test
  void theAlertsQueryOnlyExportedMetrics() throws IOException {
    String alerts = Files.readString(EXAMPLES.resolve("prometheus/alerts.yml"));

    assertThat(metricNames(alerts.substring(0, alerts.indexOf("- name: picsou-mirror"))))
        .hasSizeGreaterThan(4)
        .isSubsetOf(exported());
  }

  @Test
  void everyMetricIsExportedAsItsKind() throws IOException {
    Set<String> exported = exported();
    for (MetricDescription each : MetricDescription.ALL) {
      for (String type : each.types()) {
        String name =
            "picsou_" + type.replace('-', '_') + "_" + ExporterRules.snakeCase(each.name());
        switch (each.kind()) {
          case GAUGE -> assertThat(exported).contains(name);
          case COUNTER -> assertThat(exported).contains(name + "_total");
          case MICROS -> assertThat(exported).contains(name.replace("_micros", "_seconds"));
          case UNTYPED -> assertThat(exported).doesNotContain(name + "_total");
        }
      }
    }
  }

  private static Set<String> metricNames(String text) {
    return METRIC.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  /**
   * Returns the Prometheus name of each metric, according to the exporter's first matching rule.
   */
  private static Set<String> exported() throws IOException {
    List<MatchResult> rules =
        RULE.matcher(Files.readString(EXAMPLES.resolve("prometheus/jmx-exporter.yml")))
            .results()
            .toList();
    return beans()
        .flatMap(
            bean -> rules.stream().map(rule -> name(rule, bean)).filter(n -> n != null).limit(1))
        .collect(Collectors.toSet());
  }

  private static String name(MatchResult rule, String bean) {
    Matcher match = Pattern.compile(rule.group(1)).matcher(bean);
    if (!match.matches()) {
      return null;
    }
    String name = rule.group(2);
    for (int i = 1; i <= match.groupCount(); i++) {
      name = name.replace("$" + i, match.group(i));
    }
    return rule.group(3).equals("COUNTER") ? name + "_total" : name;
  }

  /** Returns each metric in the form that the exporter matches against its rules. */
  private static Stream<String> beans() {
    Stream<String> own =
        MetricDescription.ALL.stream()
            .flatMap(each -> each.types().stream().map(type -> bean(type, each.name())));
    String ofConnector = "kafka.connect<type=connect-worker-metrics, connector=\"c\"><>";
    return Stream.concat(
        own,
        Stream.of(
            ofConnector + "connector-failed-task-count: 0",
            ofConnector + "connector-running-task-count: 0",
            "kafka.connect<type=connect-worker-metrics><>task-startup-failure-total: 0",
            "kafka.connect<type=connector-metrics, connector=c><>connector-class: a.B",
            "kafka.connect<type=connector-metrics, connector=c><>status: stopped"));
  }

  private static String bean(String type, String metric) {
    String labels =
        switch (type) {
          case "source", "sink", "stall" -> "connector=\"c\", partition=0";
          case "sender", "receiver" -> "link=\"l\", replica=0";
          case "position" -> "role=\"writer\", name=\"c\", log=\"\", topic=\"t\", partition=0";
          default -> "link=\"l\", replica=0, peer=receiver-1";
        };
    String name = ExporterRules.snakeCase(metric);
    return "io.picsou<type=%s, %s><>%s: 0".formatted(type, labels, name);
  }
}
