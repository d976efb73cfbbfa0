package io.picsou.lab.demo;

import io.picsou.lab.demo.DemoReport.LogReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The demo's report as a self-contained HTML page. Sections are added as they become available, so
 * that a failed demo has a page too. Not thread-safe.
 */
public final class DemoPage {
  private final HtmlDocument html = new HtmlDocument();

  /** Creates a page with only a title. */
  public DemoPage() throws IOException {
    html.begin("Picsou: demo");
    html.line("<header><h1>Picsou, the demo</h1></header>");
  }

  /** Adds the demo's results, which may be partial. */
  public void add(DemoReport report) {
    html.line("<section><h2>From A to B</h2>");
    html.line(
        "<p>%,d entries (%.1f MB) were committed on cluster A, and delivered to B in %.1f s."
            + " After a warm-up of %.1f s, the rate was %,.0f entries/s or %.1f MB/s, including the"
            + " pauses below. The best second had %,.0f entries.</p>",
        report.entries(),
        report.bytes() / 1e6,
        report.seconds(),
        report.warm().seconds(),
        report.entriesPerSecond(),
        report.megabytesPerSecond(),
        report.bestEntriesPerSecond());
    html.line("<p>Entries that each replica of B has over time, from 0 to all:</p>");
    html.raw(DeliveryChart.of(report));
    html.line("<ul>");
    for (DemoReport.Kill kill : report.kills()) {
      html.line(
          "<li>%s was killed after %.1f s. The other replicas continued; their longest pause"
              + " was %.1f s.</li>",
          HtmlDocument.escape(kill.replica()), kill.atSeconds(), kill.pauseSeconds());
    }
    if (report.forgery() != null) {
      html.line("<li>Forged: %s.</li>", HtmlDocument.escape(report.forgery().toString()));
    }
    html.line("</ul>");
    if (report.countedEntries() > 0) {
      html.line(
          "<p>Copies between the clusters per entry: %.3f before the kills, %.3f overall.</p>",
          report.copiesBeforeKill(), report.copiesInAll());
    }
    html.verdict(report.problems(), "Every surviving log on B is byte-identical to A's.");
    html.line("</section>");
    if (!report.logs().isEmpty()) {
      logs(report);
    }
  }

  /** Lets another part of the demo add its section. */
  public void addSection(Consumer<HtmlDocument> section) {
    section.accept(html);
  }

  /** Adds the comparison with the paper's other protocols. */
  public void addComparison(String summary, List<List<String>> table, List<String> problems) {
    html.line("<section><h2>The paper's protocols</h2><p>%s</p>", HtmlDocument.escape(summary));
    html.table(table);
    html.verdict(problems, "Every correct receiver had what its system guarantees.");
    html.line("</section>");
  }

  /** Adds the reason why the demo stopped early. */
  public void addFailure(String why) {
    html.line(
        "<section><h2>Failed</h2><p><strong>FAILED:</strong> %s</p></section>",
        HtmlDocument.escape(why));
  }

  /** Finishes and returns the page. Nothing may be added afterwards. */
  public String end() {
    return html.end();
  }

  private void logs(DemoReport report) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("Replica", "Entries", "Bytes", "SHA-256", "Log"));
    for (LogReport log : report.logs()) {
      rows.add(
          List.of(
              log.replica(),
              String.format(Locale.ROOT, "%,d", log.entries()),
              String.format(Locale.ROOT, "%,d", log.bytes()),
              log.sha256(),
              log.verdict()));
    }
    html.line("<section><h2>Logs</h2>");
    html.line("<p>A killed replica's log must be a prefix of A's.</p>");
    html.table(rows);
    html.line("</section>");
  }
}
