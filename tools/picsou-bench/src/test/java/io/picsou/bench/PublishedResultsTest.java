package io.picsou.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps the charts and the table of claims in the manual equal to the committed results. */
class PublishedResultsTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final Path RESULTS = DOCS.resolve("results");
  private static final Pattern CLAIMS = Pattern.compile("(?m)^\\| Claim \\|.*\n(\\|.*\n)*");

  @Test
  void theChartsShowTheCommittedResults() throws IOException {
    assertContent(DOCS.resolve("images/regions.svg"), RegionsChart.draw(RESULTS));
    assertContent(DOCS.resolve("images/sizes.svg"), SizesChart.draw(RESULTS));
  }

  @Test
  void theClaimsAreJudgedByTheCommittedResults() throws IOException {
    Path page = DOCS.resolve("benchmarks.md");
    String text = Files.readString(page);
    assertThat(text).containsPattern(CLAIMS);
    assertContent(
        page, CLAIMS.matcher(text).replaceFirst(Matcher.quoteReplacement(ClaimsTable.of(RESULTS))));
  }

  private static void assertContent(Path file, String expected) throws IOException {
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file)).as("%s; run make charts", file).isEqualTo(expected);
  }
}
