package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.Contenders;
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
        .contains("<td>PICSOU</td>", "<td>KAFKA</td>");
  }

  private static void assertComparison(JsonNode comparison) {
    assertThat(comparison.get("systems"))
        .extracting(system -> system.get("name").asText())
        .containsExactlyElementsOf(Contenders.names());
    assertThat(comparison.get("systems"))
        .extracting(
            system -> system.get("name").asText(),
            system -> Math.round(system.at("/summary/wire/copies").asDouble()),
            system -> system.at("/rounds/0/senderLoss").asText())
        .containsExactlyInAnyOrder(
            tuple("PICSOU", 1L, "CONTINUES"),
            tuple("OST", 1L, "LOSES_ENTRIES"),
            tuple("ATA", 16L, "CONTINUES"),
            tuple("LL", 1L, "STALLS"),
            tuple("OTU", 2L, "CONTINUES"),
            tuple("KAFKA", 1L, "STALLS"));
    for (JsonNode system : comparison.get("systems")) {
      String name = system.get("name").asText();
      assertThat(system.at("/summary/entriesPerSecond/min").asDouble()).as(name).isPositive();
      for (JsonNode round : system.get("rounds")) {
        assertThat(round.at("/verdict/problems")).as(name).isEmpty();
        assertThat(round.at("/verdict/entries").asLong()).as(name).isPositive();
      }
    }
  }
}
