package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import io.picsou.lab.bench.rounds.Results;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the chart, the table of claims, the README's results, and the releases and CPUs of all
 * tables against the committed results.
 */
class PublishedResultsTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final Path RESULTS = DOCS.resolve("results");
  private static final Pattern CLAIMS = Pattern.compile("(?m)^\\| Claim \\|.*\n(\\|.*\n)*");
  private static final Pattern TABLE = Pattern.compile("(?m)^(\\|.*\n)+");
  private static final Pattern RAW_RESULT = Pattern.compile("\\(results/([a-z0-9-]+)\\.txt\\)");
  private static final Pattern STATED_RELEASE = Pattern.compile("release (\\d+\\.\\d+\\.\\d+)");
  private static final Pattern README_RESULTS =
      Pattern.compile("(?m)(?<=^## Results\n\n).*\n\n(\\|.*\n)+");

  @Test
  void allResultsAreFromTheStatedReleaseAndCpuModel() throws IOException {
    assertOneReleaseAndCpuModel(Files.readString(DOCS.resolve("benchmarks.md")), RESULTS);
  }

  @Test
  void eachTableLinksItsRawResults() throws IOException {
    String whole = Files.readString(DOCS.resolve("benchmarks.md"));
    // The table before this heading has only definitions.
    String page = whole.substring(whole.indexOf("## The paper's claims"));

    assertThat(TABLE.matcher(page).results())
        .isNotEmpty()
        .allSatisfy(table -> {
          int caption = page.substring(0, table.start()).stripTrailing().lastIndexOf("\n\n");
          assertThat(page.substring(caption, table.end())).containsPattern(RAW_RESULT);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "release 2.0.0 on CPU A, [a](results/old.txt) [b](results/new.txt), the release of old",
    "release 1.0.0 on CPU A, [b](results/new.txt), the release of new",
    "release 2.0.0 on CPU A, [b](results/new.txt) release 1.0.0, the stated releases",
    "some build on CPU A, [b](results/new.txt), the stated releases",
    "release 2.0.0 on CPU B, [b](results/new.txt), the CPU model of new",
    "release 2.0.0 on CPU A, [d](results/unnamed.txt), the CPU model of unnamed",
    "release 2.0.0 on CPU A, 42, the links to raw results",
    "release 2.0.0 on CPU A, [c](results/dirty.txt), the committed build of dirty"
  })
  void aPageWithAWrongIntroductionIsRefused(
      String introduction, String cell, String error, @TempDir Path results) throws IOException {
    Files.writeString(results.resolve("old.txt"), "picsou 1.0.0+0a; 2 CPUs (CPU A); today");
    Files.writeString(results.resolve("new.txt"), "picsou 2.0.0+0b; 2 CPUs (CPU A); today");
    Files.writeString(results.resolve("dirty.txt"), "picsou 2.0.0+0b.dirty; 2 CPUs (CPU A); today");
    Files.writeString(results.resolve("unnamed.txt"), "picsou 2.0.0+0b; 2 CPUs; today");
    String page = introduction + ", with Java\n\n| " + cell + " |\n";

    assertThatThrownBy(() -> assertOneReleaseAndCpuModel(page, results))
        .hasMessageContaining(error);
  }

  @Test
  void everyJsonFileHasTheFormatOfTheBenchmarks() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(RESULTS, "*.json")) {
      assertThat(ImmutableList.copyOf(files))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(Results.JSON.readValue(file.toFile(), Results.class).metrics())
                  .isNotEmpty());
    }
  }

  @Test
  void theChartShowsTheCommittedResults() throws IOException {
    assertContent(DOCS.resolve("images/sizes.svg"), SizesChart.draw(RESULTS));
  }

  @Test
  void theClaimsAreJudgedByTheCommittedResults() throws IOException {
    assertSection(DOCS.resolve("benchmarks.md"), CLAIMS, ClaimsTable.of(RESULTS));
  }

  @Test
  void theReadmeShowsTheCommittedResults() throws IOException {
    Path readme = DOCS.resolveSibling("README.md");
    List<String> rows = ClaimsTable.of(RESULTS).lines().skip(2).toList();
    long holding = rows.stream().filter(row -> row.endsWith("| Yes |")).count();

    assertSection(readme, README_RESULTS, ReadmeResults.of(RESULTS));
    assertSection(
        readme,
        Pattern.compile("\\d+ of \\d+ checks hold"),
        "%s of %s checks hold".formatted(holding, rows.size()));
  }

  private static void assertOneReleaseAndCpuModel(String page, Path results) throws IOException {
    List<String> stated = find(STATED_RELEASE, page);
    assertThat(stated).as("the stated releases").hasSize(1);
    List<String> names = find(RAW_RESULT, page);
    assertThat(names).as("the links to raw results").isNotEmpty();
    for (String name : names) {
      RawResult result = RawResult.read(results, name);
      assertThat(result.release()).as("the release of %s", name).isEqualTo(stated.get(0));
      assertThat(page)
          .as("the CPU model of %s", name)
          .contains("release %s on %s,".formatted(result.release(), result.cpuModel()));
    }
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).distinct().toList();
  }

  private static void assertSection(Path page, Pattern section, String expected)
      throws IOException {
    String text = Files.readString(page);
    assertThat(text).containsPattern(section);
    assertContent(page, section.matcher(text).replaceFirst(Matcher.quoteReplacement(expected)));
  }

  private static void assertContent(Path file, String expected) throws IOException {
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file)).as("%s; run make docs", file).isEqualTo(expected);
  }
}
