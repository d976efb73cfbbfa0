package io.picsou.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.demo.HtmlDocument;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CompareReportTest {
  private static final Environment MACHINE =
      new Environment(
          "2027-01-02T03:04:05Z", "Some CPU", 2, 8000, "Linux", "JVM", "picsou 2.0.0", "abc");

  private static SystemResult system(String name, double rate, List<String> problems) {
    return new SystemResult(
        name,
        List.of("acks=all"),
        List.of(
            new Round(Map.of(Round.RATE, rate * 0.9, LogDriver.PAUSE, 2.0), List.of()),
            new Round(Map.of(Round.RATE, rate * 1.1, LogDriver.PAUSE, 2.0), problems)));
  }

  private static CompareReport report(List<String> problems) {
    List<SystemResult> systems =
        List.of(
            system(PicsouReplicator.NAME, 200, problems),
            system(PicsouReplicator.NAME_WITH_VOTE, 50, List.of()),
            system(KafkaReplicator.NAME, 100, List.of()));
    List<String> notes =
        List.of("Lines of <b>.log", CompareReport.SHIM_NOTE, "x".repeat(150) + " y");
    return new CompareReport(new Results(null, MACHINE, systems, notes));
  }

  private static String text(CompareReport report) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }

  @Test
  void theTableHasTheSpreadAndMarksWhatTheShimCauses() {
    assertThat(text(report(List.of())))
        .containsPattern("entries/s +200 \\(180 to 220\\) +50 \\(45 to 55\\) +100 \\(90 to 110\\)")
        .containsPattern("pause after a kill, s +2.0 +2.0 +\\* 2.0")
        .contains("2.0 times the rate of plain Kafka, and 0.50 times with a vote")
        .contains("* Picsou's Kafka shim causes this pause", "x".repeat(150) + "\ny", "OK: ");
  }

  @Test
  void thePageHasChartsAndNamesTheReleaseTheDateTheMachineAndTheSettings() throws IOException {
    HtmlDocument html = new HtmlDocument();
    report(List.of()).addTo(html);

    assertThat(html.end())
        .contains("<svg ", ">2.0 *</text>", "picsou 2.0.0", "2027-01-02", "Some CPU")
        .contains("Kafka: acks=all.", "Lines of &lt;b&gt;.log");
  }

  @Test
  void aWrongCopyFailsTheComparison() {
    assertThat(text(report(List.of("a copy differs"))))
        .contains("PROBLEM: Picsou in round 2: a copy differs", "FAILED")
        .doesNotContain("OK: ");
  }
}
