package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.EtcdMembers;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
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
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  @BeforeAll
  static void buildAndUnpackTheArchive() throws IOException {
    Files.createDirectory(HOME);
    String script =
        quote(ROOT.resolve("scripts/dist.sh"))
            + " ../dist; tar -xzf ../dist/picsou-*.tar.gz --strip-components=1";
    try (Terminal terminal = new Terminal("dist", script)) {
      terminal.awaitExit(0);
    }
  }

  /**
   * The first block runs in one terminal, and all others in a second. The manual setup continues
   * the tutorial.
   */
  @Test
  void theCommandsOfTheTutorialPrintWhatItShows() throws IOException {
    String page = Files.readString(HOME.resolve("docs/getting-started.md"));
    // scripts/compose.sh check covers the rest.
    String steps =
        page.substring(0, page.indexOf("## The same with Docker Compose"))
            + Files.readString(HOME.resolve("docs/connectors/manual-setup.md"));
    List<String> blocks = blocks(steps, "sh");
    StringBuilder script = new StringBuilder();
    for (String command :
        String.join("", blocks.subList(1, blocks.size())).split("\n(?=[^\\s}])", -1)) {
      script.append("echo %s%n%s%n".formatted(quote("$ " + command.strip()), command));
    }

    try (Terminal demo = new Terminal("stay", "exec " + blocks.get(0))) {
      demo.awaitOutput("Both sites are running");
      try (Terminal reader = new Terminal("tutorial", script.toString())) {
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
    try (Terminal demo = new Terminal("newest", script)) {
      assertThat(demo.awaitExit(0))
          .contains("The longest pause was", "Clients could have resumed", "OK: B is the primary");
    }
    assertThat(HOME.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void theDemoFailsIfTheSinkStopsApplying() throws IOException {
    String sabotage =
        ". broken/env.sh; curl -fsS -X PUT $CONNECT_B/connectors/a-to-b-etcd-sink/pause";
    try (Terminal demo = new Terminal("broken", "exec ./picsou demo --etcd --keep broken")) {
      demo.awaitOutput("The primary is a.");
      try (Terminal other = new Terminal("sabotage", sabotage)) {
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
    try (Terminal demo = new Terminal(signal, "exec ./picsou demo --etcd --keep " + signal)) {
      demo.awaitWhileAlive(() -> Files.exists(HOME.resolve(signal + "/b/kafka/output")));
      demo.signal(signal);
      assertThat(demo.awaitExit(exitCode)).doesNotContain("FAILED");
      assertThat(demo.descendants).isNotEmpty();
    }
  }

  private static List<String> blocks(String page, String language) {
    Pattern block = Pattern.compile("(?s)```" + language + "\n(.*?)```");
    return block.matcher(page).results().map(match -> match.group(1)).toList();
  }

  private static List<String> withoutDurations(String text) {
    return text.replaceAll("[\\d.]+ s\\b", "N s").lines().toList();
  }

  private static String quote(Object word) {
    return "'" + word.toString().replace("'", "'\\''") + "'";
  }

  /** A Bash script in the unpacked archive, which ends at the first command that fails. */
  private static final class Terminal implements AutoCloseable {
    private final ServerProcess shell;
    private final Process process;
    private final Set<ProcessHandle> descendants = new HashSet<>();

    Terminal(String name, String script) throws IOException {
      List<String> command = new ArrayList<>(List.of("env"));
      command.add("KAFKA_HOME=" + TestFiles.kafkaLibs().getParent());
      command.add("PATH=" + EtcdMembers.program().getParent() + ":" + System.getenv("PATH"));
      command.addAll(List.of("bash", "-eo", "pipefail", "-c", "cd " + quote(HOME) + "\n" + script));
      shell = new ServerProcess(name, Host.loopback(name), WORK.resolve(name + ".log"));
      process = shell.start(command);
    }

    void awaitWhileAlive(Callable<Boolean> condition) {
      await("progress in " + shell.log())
          .atMost(TIMEOUT)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(500))
          .until(
              () -> {
                process.descendants().forEach(descendants::add);
                return !process.isAlive() || condition.call();
              });
    }

    void awaitOutput(String text) {
      awaitWhileAlive(() -> Files.readString(shell.log()).contains(text));
      assertThat(shell.log()).content().contains(text);
    }

    void signal(String name) throws IOException {
      process.descendants().forEach(descendants::add);
      try (Terminal other = new Terminal("signals", "kill -" + name + " " + process.pid())) {
        other.awaitExit(0);
      }
    }

    /** Checks the exit code and that no process is left, and returns the output. */
    String awaitExit(int exitCode) throws IOException {
      awaitWhileAlive(() -> false);
      String output = Files.readString(shell.log());
      assertThat(process.exitValue()).as(output).isEqualTo(exitCode);
      // A zombie counts as alive until init reaps it, but has no command.
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () ->
                  assertThat(descendants)
                      .noneMatch(each -> each.isAlive() && each.info().command().isPresent()));
      return output;
    }

    @Override
    public void close() {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.close();
    }
  }
}
