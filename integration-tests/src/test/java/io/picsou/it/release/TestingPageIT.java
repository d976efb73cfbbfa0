package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each example of docs/testcontainers.md in the page's own Maven project. */
@Tag("slow")
class TestingPageIT {
  private static final Path WORK = TestFiles.workDirectory(TestingPageIT.class);

  @TempDir private static Path outside;
  private static OutsideProject project;

  @BeforeAll
  static void createTheProject() throws Exception {
    project = new OutsideProject(outside, WORK);
    project.prepare();
    Files.writeString(
        outside.resolve("pom.xml"),
        blocks("xml").get(0).replace("file:///opt/maven-repository", project.repositoryUrl()));
    Path sources = Files.createDirectories(outside.resolve("src/test/java"));
    for (String example : blocks("java")) {
      Files.writeString(sources.resolve(className(example) + ".java"), example);
    }
  }

  static List<String> examples() throws IOException {
    return blocks("java").stream().map(TestingPageIT::className).toList();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void theExamplePasses(String name) throws Exception {
    String output =
        project.maven("test", "-Dtest=" + name, "-Dpicsou.release=" + project.release());

    assertThat(output)
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0")
        .doesNotContain("SLF4J");
  }

  private static List<String> blocks(String language) throws IOException {
    Path page = TestFiles.examples().resolveSibling("docs/testcontainers.md");
    return Terminal.blocks(Files.readString(page), language);
  }

  private static String className(String source) {
    return source.replaceFirst("(?s).*\\nclass (\\w+).*", "$1");
  }
}
