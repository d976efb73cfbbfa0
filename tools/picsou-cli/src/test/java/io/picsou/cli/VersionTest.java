package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.connect.PluginVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the command, the changelog, the docs and the examples name the built version. */
class VersionTest {
  private static final Path ROOT = Path.of("..", "..");
  private static final String RELEASE = PluginVersion.current();

  /** The name of a release's file or image, such as picsou-connect:1.2.0. */
  private static final Pattern ARTIFACT =
      Pattern.compile(
          "picsou[a-z-]*(?:[-:]|\\.version>|</artifactId><version>)(\\d+\\.\\d+\\.\\d+)");

  @Test
  void theCommandReportsTheVersionOfTheBuild() throws IOException {
    assertThat(Picsou.commandLine().getCommandSpec().version())
        .containsExactly("picsou " + PluginVersion.build());
    assertThat(Files.readString(ROOT.resolve("pom.xml")))
        .contains("<revision>" + RELEASE + "</revision>");
  }

  @Test
  void theChangelogHasADatedSection() throws IOException {
    assertThat(Files.readString(ROOT.resolve("CHANGELOG.md")))
        .containsPattern("\n## " + Pattern.quote(RELEASE) + " - \\d{4}-\\d\\d-\\d\\d\n");
  }

  @Test
  void docsAndExamplesNameNoOtherRelease() throws IOException {
    List<String> outdated = new ArrayList<>();
    for (Path file : docsAndExamples()) {
      ARTIFACT
          .matcher(Files.readString(file))
          .results()
          .filter(match -> !match.group(1).equals(RELEASE))
          .forEach(match -> outdated.add(ROOT.relativize(file) + ": " + match.group()));
    }

    assertThat(outdated).isEmpty();
  }

  private static List<Path> docsAndExamples() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
        Stream<Path> examples = Files.walk(ROOT.resolve("examples"))) {
      return Stream.concat(Stream.of(ROOT.resolve("README.md")), Stream.concat(docs, examples))
          .filter(file -> file.toString().matches(".*\\.(md|yaml|xml)"))
          .filter(file -> !file.endsWith("upgrading.md"))
          .toList();
    }
  }
}
