package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Anyone can check out the code of a published result, because its commit is in the history. */
class ResultCommitsTest {
  private static final Path ROOT = Path.of("..", "..");
  private static final Path RESULTS = ROOT.resolve("docs/results");

  /** A shallow clone and a source archive lack this commit. */
  private static final String FIRST_RELEASE = "fc32ab7ab498";

  @Test
  @Timeout(60)
  void eachResultNamesAnAncestorOfThisCommit() throws IOException {
    String history = Files.exists(ROOT.resolve(".git")) ? ancestors() : "";
    assumeTrue(has(history, FIRST_RELEASE), "the history is incomplete; run git fetch --unshallow");

    List<RawResult> results = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(RESULTS, "*.txt")) {
      for (Path file : files) {
        results.add(new RawResult(file.getFileName().toString(), Files.readString(file)));
      }
    }

    assertThat(results).isNotEmpty();
    assertThat(results)
        .filteredOn(result -> !has(history, result.commit()))
        .map(result -> result.name() + " from " + result.commit())
        .as("the results whose commit is not an ancestor; measure them again")
        .isEmpty();
  }

  private static boolean has(String history, String commit) {
    return history.lines().anyMatch(line -> line.startsWith(commit));
  }

  private static String ancestors() throws IOException {
    Process git =
        new ProcessBuilder("git", "rev-list", "HEAD")
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
