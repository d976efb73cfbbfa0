package io.picsou.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The command and the list of changes name the version that is built. */
class VersionTest {
  private static final Path ROOT = Path.of("..", "..");

  @Test
  void isTheBuildsVersion() throws IOException {
    String version = Picsou.commandLine().getCommandSpec().version()[0].replace("picsou ", "");

    assertThat(Files.readString(ROOT.resolve("pom.xml")))
        .contains("\n  <version>" + version + "</version>\n");
    assertThat(Files.readString(ROOT.resolve("CHANGELOG.md"))).contains("\n## " + version + " - ");
  }
}
