package io.picsou.lab.demo;

import java.util.List;
import java.util.Locale;

/**
 * Draws the entries that each replica of B has over time, one strip for each, as SVG. A vertical
 * line marks each kill. Not thread-safe.
 */
final class DeliveryChart {
  private static final int WIDTH = 920;
  private static final int LEFT = 110;
  private static final int RIGHT = 20;
  private static final int TOP = 44;
  private static final int STRIP = 84;
  private static final int GAP = 16;
  private static final int BOTTOM = 42;
  private static final List<Integer> STEPS = List.of(1, 2, 5, 10, 20, 50, 100);
  private static final int MOST_TICKS = 12;

  private final StringBuilder svg = new StringBuilder();
  private final DemoReport report;
  private final DemoTimeline timeline;
  private final double end;
  private final int bottom;

  private DeliveryChart(DemoReport report) {
    this.report = report;
    this.timeline = report.timeline();
    this.end = Math.max(0.1, timeline.seconds().get(timeline.seconds().size() - 1));
    this.bottom = TOP + timeline.delivered().size() * (STRIP + GAP) - GAP;
  }

  /** Returns the SVG, or an empty string if there are no samples. */
  static String of(DemoReport report) {
    return report.timeline().seconds().isEmpty() ? "" : new DeliveryChart(report).draw();
  }

  private String draw() {
    line(
        "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"Entries delivered over time\">",
        WIDTH, bottom + BOTTOM);
    for (int replica = 0; replica < timeline.delivered().size(); replica++) {
      strip(replica);
    }
    axis();
    for (int i = 0; i < report.kills().size(); i++) {
      kill(report.kills().get(i), i);
    }
    line("</svg>");
    return svg.toString();
  }

  private void strip(int replica) {
    int base = TOP + replica * (STRIP + GAP) + STRIP;
    List<Long> entries = timeline.delivered().get(replica);
    StringBuilder points = new StringBuilder();
    double x = x(0);
    for (int i = 0; i < entries.size() && entries.get(i) >= 0; i++) {
      x = x(timeline.seconds().get(i));
      points
          .append(number(x))
          .append(',')
          .append(number(base - height(entries.get(i))))
          .append(' ');
    }
    line(
        "<polygon class=\"area\" points=\"%s,%d %s%s,%d\"/>",
        number(x(0)), base, points, number(x), base);
    line("<polyline class=\"edge\" points=\"%s\"/>", points.toString().trim());
    line(
        "<line class=\"base\" x1=\"%d\" x2=\"%d\" y1=\"%d\" y2=\"%d\"/>",
        LEFT, WIDTH - RIGHT, base, base);
    text(LEFT - 10, base - STRIP / 2 + 5, "end", "B replica " + replica);
  }

  private double height(long entries) {
    return (double) STRIP * entries / Math.max(1, report.entries());
  }

  private void axis() {
    int step = STEPS.stream().filter(s -> end / s <= MOST_TICKS).findFirst().orElse(200);
    for (int second = 0; second <= end; second += step) {
      text(x(second), bottom + 18, "middle", String.valueOf(second));
    }
    text(LEFT + (WIDTH - LEFT - RIGHT) / 2.0, bottom + 36, "middle", "seconds");
  }

  private void kill(DemoReport.Kill kill, int index) {
    double x = x(kill.atSeconds());
    int y = TOP - 8 - index * 16;
    line(
        "<line class=\"kill\" x1=\"%s\" x2=\"%s\" y1=\"%d\" y2=\"%d\"/>",
        number(x), number(x), y + 4, bottom);
    text(x, y, x > WIDTH / 2.0 ? "end" : "start", kill.replica() + " killed");
  }

  private double x(double seconds) {
    return LEFT + (WIDTH - LEFT - RIGHT) * seconds / end;
  }

  private void text(double x, double y, String anchor, String text) {
    line(
        "<text x=\"%s\" y=\"%s\" text-anchor=\"%s\">%s</text>",
        number(x), number(y), anchor, HtmlDocument.escape(text));
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  private void line(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
