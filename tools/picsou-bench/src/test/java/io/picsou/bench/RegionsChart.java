package io.picsou.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.picsou.bench.compare.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Draws the median throughputs between two sites. */
final class RegionsChart {
  private static final int BAR_WIDTH = 250;
  private static final int LEFT = 210;
  private static final int RIGHT = 540;
  private static final int LINKS_TOP = 96;
  private static final int LINE_TOP = 216;

  private record Series(String label, String color) {}

  private static final Map<String, Series> SERIES =
      Map.of(
          "PICSOU", new Series("Picsou, ordered", "#0b62c4"),
          "MIRRORMAKER", new Series("MirrorMaker 2, ordered", "#59636e"),
          "MIRRORMAKER_UNORDERED", new Series("MirrorMaker 2, unordered", "#afb8c1"));

  private final BarChart canvas =
      new BarChart("Entries per second from a backlog, through Connect between two sites");

  private RegionsChart() {}

  /** Returns the SVG for a directory that scripts/benchmarks.sh has written. */
  static String draw(Path results) throws IOException {
    RegionsChart chart = new RegionsChart();
    chart.column(results, "history", LEFT, "Kubernetes history, which compresses well");
    chart.column(results, "random", RIGHT, "Random data, on its own scale");
    return chart.canvas.svg("Throughput of Picsou and MirrorMaker 2 between two sites", 292);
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
    canvas.text(x, 64, BarChart.BOLD, heading);
    if (x == LEFT) {
      canvas.text(
          20, LINKS_TOP, BarChart.BOLD, "Separate links of " + bandwidth(links, "--pair-mbit"));
      canvas.text(
          20, LINE_TOP, BarChart.BOLD, "One shared line of " + bandwidth(line, "--line-mbit"));
    }
    bars(links, x, LINKS_TOP, highest);
    bars(line, x, LINE_TOP, highest);
  }

  private void bars(JsonNode result, int x, int top, double highest) {
    int y = top;
    for (Map.Entry<String, JsonNode> system : result.required("systems").properties()) {
      y += BarChart.ROW_HEIGHT;
      Series series = SERIES.get(system.getKey());
      double rate = median(system.getValue());
      if (x == LEFT) {
        canvas.label(x, y, series.label());
      }
      canvas.bar(x, y, rate, BAR_WIDTH / highest, series.color());
    }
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
