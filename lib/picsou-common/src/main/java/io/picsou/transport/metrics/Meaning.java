package io.picsou.transport.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * What a figure means. The user's manual has the same words.
 *
 * @param types the kinds of things that have the figure
 * @param text a sentence for people
 */
public record Meaning(List<String> types, String figure, String text) {
  /** Those of all figures, in the order in which people should read them. */
  public static final List<Meaning> ALL = read();

  /** That of one figure; its name if it has none. */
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
