package io.picsou.lab.compare;

import static io.picsou.lab.demo.HtmlDocument.escape;

import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Rounding;
import io.picsou.lab.bench.rounds.Spread;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.demo.HtmlDocument;
import java.util.List;

/** Draws one metric as SVG, with a bar for each system's median and a line for its range. */
final class SpreadChart {
  private static final int WIDTH = 440;
  private static final int LEFT = 135;
  private static final int BAR_WIDTH = 235;
  private static final int ROW = 30;
  private static final int BAR_HEIGHT = 20;

  private SpreadChart() {}

  /** Adds the chart. The number of the system {@code marked}, which may be null, gets the mark. */
  static void add(
      HtmlDocument html, String metric, List<SystemResult> systems, String marked, String mark) {
    double highest =
        systems.stream()
            .flatMap(system -> system.spread(metric).stream())
            .mapToDouble(Spread::max)
            .max()
            .orElse(0);
    double scale = highest == 0 ? 0 : BAR_WIDTH / highest;
    html.line(
        "<figure><figcaption>%s <small>%s is better</small></figcaption>",
        escape(metric), metric.equals(Round.RATE) ? "more" : "less");
    html.line(
        "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">",
        WIDTH, ROW * systems.size(), escape(metric));
    for (int i = 0; i < systems.size(); i++) {
      SystemResult system = systems.get(i);
      int middle = i * ROW + ROW / 2;
      html.line(
          "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>",
          LEFT - 8, middle + 5, escape(system.name()));
      system
          .spread(metric)
          .ifPresent(spread -> {
            html.line(
                "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
                system.name().equals(KafkaReplicator.NAME) ? "rival" : "bar",
                LEFT,
                middle - BAR_HEIGHT / 2,
                scale * spread.median(),
                BAR_HEIGHT);
            html.line(
                "<line class=\"range\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%3$d\"/>",
                LEFT + scale * spread.min(), LEFT + scale * spread.max(), middle);
            html.line(
                "<text x=\"%.1f\" y=\"%d\">%s</text>",
                LEFT + scale * spread.max() + 6,
                middle + 5,
                Rounding.twoDigits(spread.median())
                    + (system.name().equals(marked) ? " " + mark : ""));
          });
    }
    html.line("</svg></figure>");
  }
}
