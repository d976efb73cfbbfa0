package io.picsou.it.docs;

import io.picsou.common.metrics.MetricDescription;
import io.picsou.common.metrics.MetricDescription.Kind;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Generates the JMX exporter's rules for Picsou's metrics from their descriptions. */
final class ExporterRules {
  private static final String BEGIN = "  # `make docs` generates the rules for Picsou's metrics.\n";
  private static final String END = "  # End of the generated rules.\n";

  /**
   * MBeans that share their rules.
   *
   * @param types a pattern with one group
   * @param suffix what follows that group in the exported name
   * @param tags patterns with one group each
   */
  private record Beans(String types, String suffix, List<String> tags) {}

  private static final Beans TASKS =
      new Beans("(source|sink|stall)", "", List.of("connector=\"(.*)\"", "partition=(\\d+)"));
  private static final Beans ENDPOINTS =
      new Beans("(sender|receiver)", "", List.of("link=\"(.*)\"", "replica=(\\d+)"));
  private static final Beans PEERS =
      new Beans(
          "(sender|receiver)-peer",
          "_peer",
          List.of("link=\"(.*)\"", "replica=(\\d+)", "peer=([\\w-]+)"));

  private static final Beans POSITIONS =
      new Beans(
          "(position)",
          "",
          List.of(
              "role=\"(\\w+)\"",
              "name=\"(.*)\"",
              "log=\"(.*)\"",
              "topic=\"(.*)\"",
              "partition=(\\d+)"));

  private ExporterRules() {}

  /** Returns the exporter's configuration with its generated part replaced. */
  static String update(String file) {
    StringBuilder out = new StringBuilder(file.substring(0, file.indexOf(BEGIN))).append(BEGIN);
    for (Beans beans : List.of(TASKS, ENDPOINTS, PEERS, POSITIONS)) {
      for (Kind kind : List.of(Kind.GAUGE, Kind.MICROS, Kind.COUNTER)) {
        out.append(rule(beans, kind));
      }
    }
    return out + file.substring(file.indexOf(END));
  }

  private static String rule(Beans beans, Kind kind) {
    boolean micros = kind == Kind.MICROS;
    String names =
        MetricDescription.ALL.stream()
            .filter(each -> each.kind() == kind)
            .filter(each -> each.types().stream().anyMatch(type -> type.matches(beans.types())))
            .map(each -> snakeCase(micros ? each.name().replaceFirst("Micros$", "") : each.name()))
            .distinct()
            .collect(Collectors.joining("|"));
    if (names.isEmpty()) {
      return "";
    }
    List<String> tags = beans.tags();
    StringBuilder rule = new StringBuilder();
    rule.append(
        "  - pattern: 'io.picsou<type=%s, %s><>(%s)%s: .*'\n"
            .formatted(beans.types(), String.join(", ", tags), names, micros ? "_micros" : ""));
    rule.append("    cache: true\n    attrNameSnakeCase: true\n");
    rule.append(
        "    name: picsou_$1%s_$%s%s\n"
            .formatted(beans.suffix(), tags.size() + 2, micros ? "_seconds" : ""));
    rule.append(
        micros ? "    type: GAUGE\n    valueFactor: 0.000001\n" : "    type: " + kind + "\n");
    rule.append("    labels:\n");
    for (int i = 0; i < tags.size(); i++) {
      rule.append("      %s: $%s\n".formatted(tags.get(i).replaceFirst("=.*", ""), i + 2));
    }
    return rule.toString();
  }

  static String snakeCase(String metric) {
    return metric.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
  }
}
