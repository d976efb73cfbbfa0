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

/** A Bash script that ends at the first command that fails. Its log is beside its directory. */
final class Terminal implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final Path home;
  private final ServerProcess shell;
  private final Process process;
  final Set<ProcessHandle> descendants = new HashSet<>();

  Terminal(Path home, String name, String script) throws IOException {
    this.home = home;
    List<String> command = new ArrayList<>(List.of("env"));
    command.add("KAFKA_HOME=" + TestFiles.kafkaLibs().getParent());
    command.add("PATH=" + EtcdMembers.program().getParent() + ":" + System.getenv("PATH"));
    command.addAll(List.of("bash", "-eo", "pipefail", "-c", "cd " + quote(home) + "\n" + script));
    shell = new ServerProcess(name, Host.loopback(name), home.resolveSibling(name + ".log"));
    process = shell.start(command);
  }

  void awaitWhileAlive(Callable<Boolean> condition) {
    await("progress in " + shell.log())
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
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
    try (Terminal other = new Terminal(home, "signals", "kill -" + name + " " + process.pid())) {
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
        .untilAsserted(() ->
            assertThat(descendants)
                .noneMatch(each -> each.isAlive() && each.info().command().isPresent()));
    return output;
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    descendants.forEach(ProcessHandle::destroyForcibly); // A failed script leaves orphans.
    shell.close();
  }

  /** Returns the code blocks of a Markdown page. */
  static List<String> blocks(String page, String language) {
    Pattern block = Pattern.compile("(?s)```" + language + "\n(.*?)```");
    return block.matcher(page).results().map(match -> match.group(1)).toList();
  }

  static String quote(Object word) {
    return "'" + word.toString().replace("'", "'\\''") + "'";
  }
}
