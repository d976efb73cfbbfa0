package io.picsou.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the chart, the table of claims and the releases of all tables against the committed
 * results.
 */
class PublishedResultsTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final Path RESULTS = DOCS.resolve("results");
  private static final Pattern CLAIMS = Pattern.compile("(?m)^\\| Claim \\|.*\n(\\|.*\n)*");
  private static final Pattern TABLE = Pattern.compile("(?m)^(\\|.*\n)+");
  private static final Pattern RAW_RESULT = Pattern.compile("\\(results/([a-z0-9-]+)\\.txt\\)");
  private static final Pattern STATED_RELEASE = Pattern.compile("release (\\d+\\.\\d+\\.\\d+)");
  private static final Pattern BUILD = Pattern.compile("(?m)^picsou ([\\d.]+)\\+(\\p{XDigit}+);");

  /** These commits lead to release 1.7.0, but their builds still reported the version 1.6.0. */
  private static final Set<String> EARLY_BUILDS = Set.of("a9b89ac0d8ca", "d3b106cb5f61");

  @Test
  void eachTableHasTheResultsOfOneRelease() throws IOException {
    String page = Files.readString(DOCS.resolve("benchmarks.md"));
    // The table before this heading has only definitions.
    assertOneReleasePerTable(page.substring(page.indexOf("## The paper's claims")), RESULTS);
  }

  @ParameterizedTest
  @CsvSource({
    "release 2.0.0, [a](results/old.txt) [b](results/new.txt), the release of old",
    "release 1.0.0, [b](results/new.txt), the release of new",
    "release 2.0.0, [b](results/new.txt) release 1.0.0, the stated releases",
    "some build, [b](results/new.txt), the stated releases",
    "release 2.0.0, 42, the links to raw results",
    "release 2.0.0, [c](results/dirty.txt), the committed build of dirty"
  })
  void aTableOfMixedOrUnknownReleasesIsRefused(
      String caption, String cell, String error, @TempDir Path results) throws IOException {
    Files.writeString(results.resolve("old.txt"), "picsou 1.0.0+0a; 2 CPUs");
    Files.writeString(results.resolve("new.txt"), "picsou 2.0.0+0b; 2 CPUs");
    Files.writeString(results.resolve("dirty.txt"), "picsou 2.0.0+0b.dirty; 2 CPUs");
    String page = "## Rates\n\n" + caption + "\n\n| " + cell + " |\n";

    assertThatThrownBy(() -> assertOneReleasePerTable(page, results)).hasMessageContaining(error);
  }

  @Test
  void theChartShowsTheCommittedResults() throws IOException {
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

  @Test
  void theReadmeCountsTheClaimsThatHold() throws IOException {
    List<String> rows = ClaimsTable.of(RESULTS).lines().skip(2).toList();
    long holding = rows.stream().filter(row -> row.endsWith("| Yes |")).count();

    assertThat(Files.readString(DOCS.resolveSibling("README.md")))
        .contains("%d of %d checks hold".formatted(holding, rows.size()));
  }

  /** A table, or the paragraph before it, must state one release and link its raw results. */
  private static void assertOneReleasePerTable(String page, Path results) throws IOException {
    assertThat(page).containsPattern(TABLE);
    for (MatchResult table : TABLE.matcher(page).results().toList()) {
      int caption = page.substring(0, table.start()).stripTrailing().lastIndexOf("\n\n");
      String text = page.substring(caption, table.end());
      List<String> stated = find(STATED_RELEASE, text);
      assertThat(stated).as("the stated releases in %s", text).hasSize(1);
      List<String> names = find(RAW_RESULT, text);
      assertThat(names).as("the links to raw results in %s", text).isNotEmpty();
      for (String name : names) {
        assertThat(releaseOf(results, name)).as("the release of %s", name).isEqualTo(stated.get(0));
      }
    }
  }

  private static String releaseOf(Path results, String name) throws IOException {
    Matcher build = BUILD.matcher(Files.readString(results.resolve(name + ".txt")));
    assertThat(build.find()).as("the committed build of %s is known", name).isTrue();
    return EARLY_BUILDS.contains(build.group(2)) ? "1.7.0" : build.group(1);
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).distinct().toList();
  }

  private static void assertContent(Path file, String expected) throws IOException {
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file)).as("%s; run make charts", file).isEqualTo(expected);
  }
}
