package io.picsou.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands and responses, with shell scripts as the programs. */
class LineProcessIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  private LineProcess start(String script) throws IOException {
    ServerProcess server = new ServerProcess("echo", Host.loopback("a"), directory.resolve("log"));
    return LineProcess.start(server, new ProcessBuilder("sh", "-c", script), "> ");
  }

  @Test
  void onlyLinesWithThePrefixAreResponses() throws Exception {
    try (LineProcess process = start("while read -r line; do echo noise; echo \"> $line\"; done")) {
      process.send("one");
      process.send("");
      assertThat(process.receive(TIMEOUT)).isEqualTo("one");
      assertThat(process.receive(TIMEOUT)).isEmpty();
    }
  }

  @Test
  void anExitIsReportedWithTheStandardError() throws Exception {
    try (LineProcess process = start("echo no room >&2")) {
      assertThatIOException()
          .isThrownBy(() -> process.receive(TIMEOUT))
          .withMessage("echo has exited: no room");
    }
  }

  @Test
  void aSilentProcessTimesOutAndIsKilled() throws Exception {
    LineProcess process = start("exec sleep 600");
    try (process) {
      assertThatIOException()
          .isThrownBy(() -> process.receive(Duration.ZERO))
          .withMessageContaining("did not respond");
    }
    assertThat(process.server().isAlive()).isFalse();
  }
}
