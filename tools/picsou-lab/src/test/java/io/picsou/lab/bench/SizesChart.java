package io.picsou.lab.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Draws the median throughputs of the paper's first claim by cluster size. */
final class SizesChart {
  private static final int LEFT = 300;
  private static final int BAR_WIDTH = 490;

  private record Series(String system, String label, String color) {}

  private static final List<Series> SERIES =
      List.of(
          new Series("OST", "OST, to one receiver only", "#afb8c1"),
          new Series("PICSOU", "Picsou", "#0b62c4"),
          new Series("ATA", "ATA", "#59636e"));

  private SizesChart() {}

  static String draw(Path results) throws IOException {
    List<ClaimResult> sizes = ClaimResult.readSizes(results);
    double highest = sizes.stream().mapToDouble(size -> size.rate("OST")).max().orElseThrow();
    BarChart chart =
        new BarChart("Entries of 1 MB per second by cluster size; all replicas share two CPUs");
    int y = 68;
    for (ClaimResult size : sizes) {
      chart.text(20, y, BarChart.BOLD, size.replicas() + " replicas");
      for (Series series : SERIES) {
        chart.label(LEFT, y, series.label());
        chart.bar(LEFT, y, size.rate(series.system()), BAR_WIDTH / highest, series.color());
        y += BarChart.ROW_HEIGHT;
      }
      y += BarChart.ROW_HEIGHT / 2;
    }
    return chart.svg(
        "Throughput of OST, Picsou and ATA by cluster size", y - BarChart.ROW_HEIGHT / 2);
  }
}
