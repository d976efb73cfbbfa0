package io.picsou.transport.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The description of a metric. The manual uses the same text.
 *
 * @param types the types of components that have the metric
 * @param figure the name of the metric
 * @param text the description
 */
public record Meaning(List<String> types, String figure, String text) {
  /** The descriptions of all metrics, in the order of the manual. */
  public static final List<Meaning> ALL = read();

  /** Returns the description of a metric, or its name if it has none. */
  static String of(String type, String figure) {
    return ALL.stream()
        .filter(each -> each.figure().equals(figure) && each.types().contains(type))
        .map(Meaning::text)
        .findFirst()
        .orElse(figure);
  }

  private static List<Meaning> read() {
    try (InputStream in = Meaning.class.getResourceAsStream("figures.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(" \\| "))
          .map(cells -> new Meaning(List.of(cells[0].split(", ")), cells[1], cells[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
