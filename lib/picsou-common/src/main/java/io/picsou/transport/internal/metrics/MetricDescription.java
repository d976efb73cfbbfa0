package io.picsou.transport.internal.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The description of a metric. The manual uses the same text.
 *
 * @param types the types of components that have the metric
 * @param name the name of the metric
 * @param text the description
 */
public record MetricDescription(List<String> types, String name, String text) {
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
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(" \\| "))
          .map(cells -> new MetricDescription(List.of(cells[0].split(", ")), cells[1], cells[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
