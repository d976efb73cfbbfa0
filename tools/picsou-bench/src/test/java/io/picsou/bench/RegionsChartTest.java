package io.picsou.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Keeps the chart in the manual equal to the committed results. */
class RegionsChartTest {
  private static final Path DOCS = Path.of("..", "..", "docs");

  @Test
  void theChartShowsTheCommittedResults() throws IOException {
    Path chart = DOCS.resolve("images/regions.svg");
    String expected = RegionsChart.draw(DOCS.resolve("results"));
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(chart, expected);
    }

    assertThat(Files.readString(chart)).as("%s; run make charts", chart).isEqualTo(expected);
  }
}
