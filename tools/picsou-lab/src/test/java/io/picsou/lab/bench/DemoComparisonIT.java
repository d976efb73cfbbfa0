package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.SenderLoss;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code picsou demo --compare}: every system has its line, and none breaks its guarantees. */
@Tag("slow")
@Tag("alone")
class DemoComparisonIT {
  @TempDir private Path directory;

  @Test
  void everySystemIsComparedWhenAskedFor() throws Exception {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Picsou.commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute("demo", "--entries=1000", "--compare", "--json", "--keep=" + directory);
    assertThat(exitCode).as("%s%s", out, err).isZero();
    JsonNode report = new ObjectMapper().readTree(out.toString());
    assertComparison(report.get("comparison"));
    assertThat(Path.of(report.get("page").asText()))
        .content()
        .contains("<td>PICSOU</td>", "<td>OTU</td>");
  }

  private static void assertComparison(JsonNode comparison) throws Exception {
    Results results = Results.JSON.treeToValue(comparison, Results.class);
    assertThat(results.problems()).isEmpty();
    assertThat(results.systems())
        .extracting(
            SystemResult::name,
            system -> Math.round(system.spread(Metrics.COPIES).orElseThrow().median()),
            system -> SenderLoss.of(system.rounds().get(0)))
        .containsExactlyInAnyOrder(
            tuple("PICSOU", 1L, SenderLoss.CONTINUES),
            tuple("OST", 1L, SenderLoss.LOSES_ENTRIES),
            tuple("ATA", 16L, SenderLoss.CONTINUES),
            tuple("LL", 1L, SenderLoss.STALLS),
            tuple("OTU", 2L, SenderLoss.CONTINUES));
    for (SystemResult system : results.systems()) {
      assertThat(system.spread(Round.RATE).orElseThrow().min()).as(system.name()).isPositive();
      assertThat(system.spread("verified entries").orElseThrow().min())
          .as(system.name())
          .isPositive();
    }
  }
}
