package io.picsou.lab.demo;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Builds a self-contained HTML page with the shared style sheet. Not thread-safe. */
public final class HtmlDocument {
  private static final String STYLE = "page.css";

  private final StringBuilder html = new StringBuilder();

  /** Writes the head, and opens the body. */
  public void begin(String title) throws IOException {
    line("<!DOCTYPE html>");
    line("<html lang=\"en\"><head><meta charset=\"utf-8\">");
    line("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">");
    line("<title>%s</title>", escape(title));
    line("<style>%s</style></head><body>", style());
  }

  /** Closes the body, and returns the page. */
  public String end() {
    line("</body></html>");
    return html.toString();
  }

  /** Adds a line. The formatting does not depend on the locale, and arguments are not escaped. */
  public void line(String format, Object... arguments) {
    html.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  /** Adds a paragraph of text. */
  public void paragraph(String text) {
    line("<p>%s</p>", escape(text));
  }

  /** Adds each problem, or else the sentence that says what was verified. */
  public void verdict(List<String> problems, String verified) {
    if (problems.isEmpty()) {
      line("<p><strong>OK:</strong> %s</p>", escape(verified));
    }
    problems.forEach(problem -> line("<p><strong>PROBLEM:</strong> %s</p>", escape(problem)));
  }

  /** Adds finished HTML. */
  void raw(String text) {
    html.append(text);
  }

  /** Adds a table whose first row is the header. */
  public void table(List<List<String>> rows) {
    line(
        "<div class=\"scroll\"><table><thead><tr>%s</tr></thead><tbody>", cells("th", rows.get(0)));
    rows.stream().skip(1).forEach(row -> line("<tr>%s</tr>", cells("td", row)));
    line("</tbody></table></div>");
  }

  private static String style() throws IOException {
    try (InputStream css = HtmlDocument.class.getResourceAsStream(STYLE)) {
      if (css == null) {
        throw new IOException(STYLE + " is not on the class path");
      }
      return new String(css.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** A row's cells, escaped. */
  public static String cells(String tag, List<String> texts) {
    return texts.stream()
        .map(text -> "<" + tag + ">" + escape(text) + "</" + tag + ">")
        .collect(Collectors.joining());
  }

  /** Escapes text for HTML. */
  public static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
