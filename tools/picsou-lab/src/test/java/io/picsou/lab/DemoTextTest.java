package io.picsou.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import io.picsou.lab.demo.DemoPage;
import io.picsou.lab.demo.DemoReport;
import io.picsou.lab.demo.DemoTimeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo's text and HTML reports, without starting any process. */
class DemoTextTest {
  @TempDir private Path directory;

  @Test
  void pageHasLogsAndTable() throws IOException {
    DemoPage content = new DemoPage();
    content.add(report());
    content.addComparison(
        "A summary.",
        List.of(List.of("system", "entries/s"), List.of("PICSOU", "12,000")),
        List.of());
    String page = content.end();
    assertThat(page).startsWith("<!DOCTYPE html>").contains("<style>").endsWith("</html>\n");
    assertThat(page).doesNotContain("PROBLEM", "FAILED");
    assertThat(page).contains("<td>B replica 1</td>").contains("abcdef0123456789abcdef");
    assertThat(page).contains("1.000 before the kills, 1.100 overall");
    assertThat(page).contains("<svg ", ">B replica 1 killed</text>", "killed; a prefix of A's");
    assertThat(page)
        .contains("in 2.0 s. After a warm-up of 1.0 s, the rate was 50 entries/s")
        .doesNotContain("killed; identical");
    assertThat(page).contains("7 entries by A replica 3; accused by B replica 0, B replica 2");
    assertThat(page).contains("A summary.", "<td>12,000</td>");
  }

  @Test
  void pageOfAFailureHasWhatIsKnown() throws IOException {
    DemoPage content = new DemoPage();
    content.add(report());
    content.addFailure("<it> broke");
    assertThat(content.end())
        .contains("1.000 before the kills", "FAILED:</strong> &lt;it&gt; broke")
        .doesNotContain("protocols")
        .endsWith("</html>\n");
  }

  @Test
  void pageNeedsADirectory() {
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute("demo", "--page=" + directory.resolve("none/page.html"));
    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString()).contains("--page: there is no directory for");
  }

  private static DemoReport report() {
    DemoReport.LogReport log =
        new DemoReport.LogReport("B replica 1", true, 55, 9, "abcdef0123456789abcdef", true);
    DemoTimeline timeline =
        new DemoTimeline(
            List.of(0.0, 1.0, 2.0), List.of(List.of(0L, 50L, 100L), List.of(0L, 55L, -1L)));
    return new DemoReport(
        100,
        1000,
        30,
        1.0,
        1.1,
        List.of(new DemoReport.Kill("B replica 1", 7, 1.5, 55, 0.25)),
        List.of(log),
        2,
        new DemoReport.Warm(1, 50, 500),
        new DemoReport.Forgery("A replica 3", 7, List.of("B replica 0", "B replica 2")),
        timeline,
        List.of());
  }
}
