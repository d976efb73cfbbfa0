package io.picsou.lab.bench;

import io.picsou.lab.bench.rounds.Rounding;

/**
 * An SVG with horizontal bars. A chart library would measure the machine's fonts, so its output
 * could not be compared. The chart has a background, for dark pages.
 */
final class BarChart {
  static final String BOLD = "font-weight='600'";
  static final int ROW_HEIGHT = 26;

  private final StringBuilder body = new StringBuilder();

  BarChart(String heading) {
    text(20, 32, BOLD + " font-size='16'", heading);
  }

  void text(int x, int y, String attributes, String content) {
    body.append("<text x='%s' y='%s' %s>%s</text>\n".formatted(x, y, attributes, content));
  }

  /** Labels the bar that starts at this position. */
  void label(int x, int y, String label) {
    text(x - 10, y, "text-anchor='end'", label);
  }

  void bar(int x, int y, double value, double pixelsPerUnit, String color) {
    int width = (int) Math.round(value * pixelsPerUnit);
    body.append(
        "<rect x='%s' y='%s' width='%s' height='18' rx='2' fill='%s'/>\n"
            .formatted(x, y - 14, width, color));
    text(x + width + 8, y, "text-anchor='start'", Rounding.twoDigits(value));
  }

  String svg(String title, int height) {
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='860' height='%1$s' viewBox='0 0 860 %1$s' role='img'
         font-family='Helvetica, Arial, sans-serif' font-size='13' fill='#1f2328'>
    <title>%2$s</title>
    <rect width='860' height='%1$s' rx='8' fill='#fff'/>
    %3$s</svg>
    """
        .formatted(height, title, body);
  }
}
