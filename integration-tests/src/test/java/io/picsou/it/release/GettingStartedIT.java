package io.picsou.it.release;

import static io.picsou.it.release.Terminal.blocks;
import static io.picsou.it.release.Terminal.quote;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code picsou demo --etcd} and the tutorial from a release archive with an awkward path. */
@Tag("slow")
class GettingStartedIT {
  private static final Path WORK = TestFiles.workDirectory(GettingStartedIT.class);
  private static final Path ROOT = TestFiles.examples().getParent();
  private static final Path HOME = WORK.resolve("a user's files");

  @BeforeAll
  static void buildAndUnpackTheArchive() throws IOException {
    Files.createDirectory(HOME);
    String script =
        quote(ROOT.resolve("scripts/dist.sh"))
            + " ../dist; tar -xzf ../dist/picsou-*.tar.gz --strip-components=1";
    try (Terminal terminal = new Terminal(HOME, "dist", script)) {
      terminal.awaitExit(0);
    }
  }

  /** The first block runs in one terminal, and all others in a second. */
  @Test
  void theCommandsOfTheTutorialPrintWhatItShows() throws IOException {
    String page = Files.readString(HOME.resolve("docs/getting-started.md"));
    // scripts/compose.sh check covers the rest.
    String steps = page.substring(0, page.indexOf("## The same with Docker Compose"));
    List<String> blocks = blocks(steps, "sh");
    StringBuilder script = new StringBuilder();
    for (String command :
        String.join("", blocks.subList(1, blocks.size())).split("\n(?=[^\\s}])", -1)) {
      script.append("echo %s%n%s%n".formatted(quote("$ " + command.strip()), command));
    }

    try (Terminal demo = new Terminal(HOME, "stay", "exec " + blocks.get(0))) {
      demo.awaitOutput("Both sites are running");
      try (Terminal reader = new Terminal(HOME, "tutorial", script.toString())) {
        assertThat(withoutDurations(reader.awaitExit(0)))
            .containsSubsequence(withoutDurations(String.join("", blocks(steps, "text"))));
      }
      demo.signal("TERM");
      demo.awaitExit(0);
    }
  }

  @Test
  void theDemoPassesWithTheNewestKafkaAndDeletesItsFiles() throws IOException {
    String script =
        "mkdir tmp; export PICSOU_OPTS=-Djava.io.tmpdir=tmp ETCD_NAME=mine ETCDCTL_USER=me;"
            + " exec ./picsou demo --etcd --kafka-libs "
            + quote(TestFiles.newestKafkaLibs());
    try (Terminal demo = new Terminal(HOME, "newest", script)) {
      assertThat(demo.awaitExit(0))
          .contains("The longest pause was", "Clients could have resumed", "OK: B is the primary");
    }
    assertThat(HOME.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void theDemoFailsIfTheSinkStopsApplying() throws IOException {
    String sabotage =
        ". broken/env.sh; curl -fsS -X PUT $CONNECT_B/connectors/a-to-b-etcd-sink/pause";
    try (Terminal demo = new Terminal(HOME, "broken", "exec ./picsou demo --etcd --keep broken")) {
      demo.awaitOutput("The primary is a.");
      try (Terminal other = new Terminal(HOME, "sabotage", sabotage)) {
        other.awaitExit(0);
      }
      assertThat(demo.awaitExit(1))
          .contains("has not reached B", "The logs are in " + HOME.toRealPath().resolve("broken"))
          .doesNotContain("OK:");
    }
  }

  @ParameterizedTest
  @CsvSource({"TERM, 1", "KILL, 137"})
  void aSignalDuringTheStartLeavesNoProcess(String signal, int exitCode) throws IOException {
    try (Terminal demo = new Terminal(HOME, signal, "exec ./picsou demo --etcd --keep " + signal)) {
      demo.awaitWhileAlive(() -> Files.exists(HOME.resolve(signal + "/b/kafka/output")));
      demo.signal(signal);
      assertThat(demo.awaitExit(exitCode)).doesNotContain("FAILED");
      assertThat(demo.descendants).isNotEmpty();
    }
  }

  private static List<String> withoutDurations(String text) {
    return text.replaceAll("[\\d.]+ s\\b", "N s").lines().toList();
  }
}
