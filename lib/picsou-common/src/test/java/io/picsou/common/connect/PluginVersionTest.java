package io.picsou.common.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginVersionTest {
  @ParameterizedTest
  @CsvSource({
    "0123456789abcdef0123456789abcdef01234567, false, 1.2.0+0123456789ab",
    "0123456789abcdef0123456789abcdef01234567, true, 1.2.0+0123456789ab.dirty",
    "${git.commit.id}, ${git.dirty}, 1.2.0"
  })
  void appendsTheCommitIfItIsKnown(String commit, String dirty, String expected) {
    Properties build = new Properties();
    build.setProperty("version", "1.2.0");
    build.setProperty("commit", commit);
    build.setProperty("dirty", dirty);

    assertThat(PluginVersion.format(build)).isEqualTo(expected);
  }

  @Test
  void aBuildInACloneKnowsItsCommit() {
    boolean isClone = Files.exists(Path.of("..", "..", ".git"));

    assertThat(PluginVersion.current()).doesNotContain("+");
    assertThat(PluginVersion.build())
        .startsWith(PluginVersion.current())
        .matches("\\d+\\.\\d+\\.\\d+(-\\w+)?" + (isClone ? "\\+[0-9a-f]{12}(\\.dirty)?" : ""));
  }
}
