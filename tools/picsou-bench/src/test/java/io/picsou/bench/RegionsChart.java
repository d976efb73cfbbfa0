package io.picsou.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.picsou.bench.compare.Rounding;
import io.picsou.bench.compare.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Draws the median throughputs between two sites. A chart library would measure the machine's
 * fonts, so its output could not be compared. The chart has a background, for dark pages.
 */
final class RegionsChart {
  private static final int BAR_WIDTH = 250;
  private static final int ROW_HEIGHT = 26;
  private static final int LEFT = 210;
  private static final int RIGHT = 540;
  private static final int LINKS_TOP = 96;
  private static final int LINE_TOP = 216;
  private static final String BOLD = "font-weight='600'";

  private record Series(String label, String color) {}

  private static final Map<String, Series> SERIES =
      Map.of(
          "PICSOU", new Series("Picsou, ordered", "#0b62c4"),
          "MIRRORMAKER", new Series("MirrorMaker 2, ordered", "#59636e"),
          "MIRRORMAKER_UNORDERED", new Series("MirrorMaker 2, unordered", "#afb8c1"));

  private final StringBuilder body = new StringBuilder();

  private RegionsChart() {}

  /** Returns the SVG for a directory that scripts/benchmarks.sh has written. */
  static String draw(Path results) throws IOException {
    RegionsChart chart = new RegionsChart();
    String title = "Entries per second from a backlog, through Connect between two sites";
    chart.text(20, 32, BOLD + " font-size='16'", title);
    chart.column(results, "history", LEFT, "Kubernetes history, which compresses well");
    chart.column(results, "random", RIGHT, "Random data, on its own scale");
    return """
        <svg xmlns='http://www.w3.org/2000/svg' width='860' height='292' viewBox='0 0 860 292' role='img'
             font-family='Helvetica, Arial, sans-serif' font-size='13' fill='#1f2328'>
        <title>Throughput of Picsou and MirrorMaker 2 between two sites</title>
        <rect width='860' height='292' rx='8' fill='#fff'/>
        %s</svg>
        """
        .formatted(chart.body);
  }

  /** Both networks of a column have the same scale. */
  private void column(Path results, String data, int x, String heading) throws IOException {
    JsonNode links = read(results, data + "-links");
    JsonNode line = read(results, data + "-line");
    double highest = 0;
    for (JsonNode result : List.of(links, line)) {
      for (JsonNode rounds : result.required("systems")) {
        highest = Math.max(highest, median(rounds));
      }
    }
    text(x, 64, BOLD, heading);
    if (x == LEFT) {
      text(20, LINKS_TOP, BOLD, "Separate links of " + bandwidth(links, "--pair-mbit"));
      text(20, LINE_TOP, BOLD, "One shared line of " + bandwidth(line, "--line-mbit"));
    }
    bars(links, x, LINKS_TOP, highest);
    bars(line, x, LINE_TOP, highest);
  }

  private void bars(JsonNode result, int x, int top, double highest) {
    int y = top;
    for (Map.Entry<String, JsonNode> system : result.required("systems").properties()) {
      y += ROW_HEIGHT;
      Series series = SERIES.get(system.getKey());
      double rate = median(system.getValue());
      int width = (int) Math.round(BAR_WIDTH * rate / highest);
      if (x == LEFT) {
        text(x - 10, y, "text-anchor='end'", series.label());
      }
      body.append(
          "<rect x='%s' y='%s' width='%s' height='18' rx='2' fill='%s'/>\n"
              .formatted(x, y - 14, width, series.color()));
      text(x + width + 8, y, "text-anchor='start'", Rounding.twoDigits(rate));
    }
  }

  private void text(int x, int y, String attributes, String content) {
    body.append("<text x='%s' y='%s' %s>%s</text>\n".formatted(x, y, attributes, content));
  }

  private static JsonNode read(Path results, String name) throws IOException {
    return CompareCommand.JSON.readTree(results.resolve("sites-" + name + ".json").toFile());
  }

  private static String bandwidth(JsonNode result, String option) {
    JsonNode mbit = result.required("parameters").required(option);
    return mbit.decimalValue().stripTrailingZeros().toPlainString() + " Mbit/s";
  }

  private static double median(JsonNode rounds) {
    return Spread.of(rounds.findValues("perSecond").stream().map(JsonNode::doubleValue)).median();
  }
}
