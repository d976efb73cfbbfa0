package io.picsou.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses shell scripts as servers. */
class ServerProcessIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private ServerProcess server(String... prefix) {
    Host host = new Host("host", "127.0.0.1", List.of(prefix));
    return new ServerProcess("the server", host, directory.resolve("logs/server.log"));
  }

  private static List<String> script(String text) {
    return List.of("sh", "-c", text);
  }

  private static void awaitLog(ServerProcess server, String end) throws Exception {
    server.await(TIMEOUT, () -> Files.readString(server.log()).endsWith(end));
  }

  @Test
  void aServerThatExitsFailsTheWaitWithTheEndOfItsLog() throws IOException {
    try (ServerProcess server = server()) {
      server.start(script("echo first; seq 100; printf 'cut off: \\303'"));

      assertThatThrownBy(() -> server.await(TIMEOUT, () -> false))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("the server has exited: ")
          .hasMessageContaining("100\ncut off")
          .hasMessageNotContaining("first");
    }
  }

  @Test
  void aServerThatHangsFailsTheWaitWithTheEndOfItsLog() throws Exception {
    try (ServerProcess server = server()) {
      server.start(script("echo loading; exec sleep 600"));
      awaitLog(server, "loading\n");

      assertThatThrownBy(() -> server.await(Duration.ZERO, () -> false))
          .hasMessage("the server is not ready after 0 s: loading");
    }
  }

  @Test
  void aServerStartsAgainOnlyAfterItWasKilled() throws Exception {
    List<String> command = script("echo up; exec sleep 600");
    try (ServerProcess server = server()) {
      server.start(command);
      awaitLog(server, "up\n");
      assertThatThrownBy(() -> server.start(command)).hasMessage("the server is running already");

      server.close();
      assertThat(server.isAlive()).isFalse();
      server.start(command);

      awaitLog(server, "up\nup\n");
    }
  }

  @Test
  void aServerThatIsStoppedFinishesItsShutdown() throws Exception {
    try (ServerProcess server = server()) {
      server.start(
          script(
              "trap 'sleep 0.3; echo flushed; exit' TERM; echo up; while sleep 0.1; do :; done"));
      awaitLog(server, "up\n");

      server.requestStop();
      server.awaitStop();

      assertThat(server.isAlive()).isFalse();
      assertThat(server.log()).content().endsWith("flushed\n");
    }
  }

  @Test
  void aServerBehindAPrefixThatForksIsKilledToo() throws Exception {
    ProcessHandle child;
    try (ServerProcess server = server("sh", "-c", "\"$@\"; exit $?", "sh")) {
      server.start(script("echo $$; exec sleep 600"));
      awaitLog(server, "\n");
      child =
          ProcessHandle.of(Long.parseLong(Files.readString(server.log()).strip())).orElseThrow();
      assertThat(child.pid()).isNotEqualTo(server.pid());
    }

    // The orphan has no command once it has exited, even if nothing reaps it.
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (child.info().command().isPresent() && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(20);
    }
    assertThat(child.info().command()).isEmpty();
  }

  @Test
  void aToolMustExitWithCodeZeroInTime() throws Exception {
    ServerProcess tool = server();
    tool.run(script("true"), TIMEOUT);

    assertThatThrownBy(() -> tool.run(script("echo bad flag >&2; exit 3"), TIMEOUT))
        .hasMessage("the server has exited with code 3: bad flag");
    assertThatThrownBy(() -> tool.run(script("exec sleep 600"), Duration.ZERO))
        .hasMessageStartingWith("the server has not exited after 0 s");
    assertThat(tool.isAlive()).isFalse();
  }

  @Test
  void aClusterThatCannotStartCompletelyLeavesNoProcess() {
    Host missing = new Host("m1", "127.0.0.1", List.of(directory.resolve("missing").toString()));
    Host hanging = new Host("m0", "127.0.0.1", script("exec sleep 600"));
    try (EtcdMembers etcd =
        new EtcdMembers(Path.of("etcd"), directory, List.of(hanging, missing), "http", List.of())) {
      assertThatThrownBy(etcd::start).isInstanceOf(IOException.class);

      assertThat(etcd.pids()).isEmpty();
    }
  }
}
