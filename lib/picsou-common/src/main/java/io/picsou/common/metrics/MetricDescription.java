package io.picsou.common.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/**
 * The description of a metric. The manual uses the same text.
 *
 * @param types the types of components that have the metric
 * @param name the name of the metric
 * @param kind how the metric is exported to Prometheus
 * @param text the description
 */
public record MetricDescription(List<String> types, String name, Kind kind, String text) {
  /** Selects the metric's rule in the configuration of the JMX exporter. */
  public enum Kind {
    COUNTER,
    GAUGE,
    /** A gauge whose name ends in Micros, and which is exported in seconds. */
    MICROS,
    /** It has no rule, so text is not exported, and a number gets the exporter's default name. */
    UNTYPED
  }

  /** The descriptions of all metrics, in the order of the manual. */
  public static final List<MetricDescription> ALL = read();

  /** Returns the description of a metric, or its name if it has none. */
  public static String of(String type, String name) {
    return ALL.stream()
        .filter(each -> each.name().equals(name) && each.types().contains(type))
        .map(MetricDescription::text)
        .findFirst()
        .orElse(name);
  }

  private static List<MetricDescription> read() {
    try (InputStream in = MetricDescription.class.getResourceAsStream("descriptions.txt")) {
      return new String(in.readAllBytes(), UTF_8).lines().map(MetricDescription::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static MetricDescription parse(String line) {
    String[] cells = line.split(" \\| ", -1);
    if (cells.length != 4) {
      throw new IllegalStateException("descriptions.txt needs TYPES | NAME | KIND | TEXT: " + line);
    }
    Kind kind = Kind.valueOf(cells[2].toUpperCase(Locale.ROOT));
    return new MetricDescription(List.of(cells[0].split(", ")), cells[1], kind, cells[3]);
  }
}
