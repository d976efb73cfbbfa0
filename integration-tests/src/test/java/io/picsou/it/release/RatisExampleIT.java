package io.picsou.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.runner.ConnectorFile;
import io.picsou.testkit.Host;
import io.picsou.testkit.Jvm;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds examples/ratis outside the checkout against the release's repository, and injects faults.
 */
@Tag("slow")
class RatisExampleIT {
  private static final Path WORK = TestFiles.workDirectory(RatisExampleIT.class);
  private static final List<String> MEMBERS = List.of("a0", "a1", "a2", "b0", "b1", "b2");
  private static final String ADMIN = "org.example.ledger.Admin";

  @TempDir private static Path outside;
  private static OutsideProject project;
  private static Jvm jvm;

  private final Map<String, ServerProcess> processes = new TreeMap<>();
  private Path data;

  @BeforeAll
  static void buildTheExample() throws Exception {
    Path example = TestFiles.examples().resolve("ratis");
    project = new OutsideProject(outside, WORK);
    project.prepare();
    run(
        List.of(
            "sh",
            "-c",
            "cd \"$0\" && mkdir release && tar -xzf dist/picsou-*.tar.gz -C release --strip-components=1",
            outside.toString()));
    run(List.of("cp", "-r", example + "/pom.xml", example + "/src", outside.toString()));
    maven("package");
    jvm =
        new Jvm(
            outside + "/release/lib/*:" + outside + "/target/lib/*",
            List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
  }

  private static String maven(String goal) throws Exception {
    return project.maven("-q", "-Dpicsou.repository=" + project.repositoryUrl(), goal);
  }

  @AfterEach
  void killProcesses() {
    processes.values().forEach(ServerProcess::close);
  }

  @Test
  void theDemoEndsWithEqualLedgers() throws Exception {
    assertTransfers(maven("exec:exec"), 300);
  }

  @Test
  void replicatesWithPicsouRun() throws Throwable {
    startGroups("run");
    Executable start =
        () -> {
          for (String side : List.of("a", "b")) {
            List<String> arguments =
                new ArrayList<>(List.of("run", "--offsets=" + data.resolve(side + ".offsets")));
            list(data, side + "*.properties").forEach(file -> arguments.add(file.toString()));
            process(side).start(jvm.command("io.picsou.cli.Picsou", arguments));
          }
        };
    start.execute();

    injectFaults(() -> List.of("a", "b").forEach(side -> process(side).close()), start);

    for (String side : List.of("a", "b")) {
      assertThat(process(side).log()).content().doesNotContainPattern("(?m)^\\S+ failed: ");
    }
  }

  @Test
  void replicatesInAConnectWorker() throws Throwable {
    startGroups("connect");
    Path plugins = data.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    for (Path plugin : list(plugins, "*")) {
      run(List.of("cp", "-r", outside + "/target/lib", plugin.toString()));
    }
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker = ConnectProcess.start(data, "ratis", kafka.bootstrap(), plugins)) {
      MEMBERS.forEach(topic -> kafka.createTopic(topic, 1));
      for (Path file : list(data, "[ab][012]-*.properties")) {
        Map<String, String> settings = ConnectorFile.read(file).settings();
        worker.rest().put(settings.get("name"), settings);
      }

      injectFaults(
          worker::kill,
          () -> {
            worker.restart();
            // The worker may first wait a minute for a transaction that the kill has left open. The
            // receivers may then wait another one before they skip the purged entries.
            worker.rest().awaitRunning("a0-send");
          });
    }
  }

  private void injectFaults(Runnable killLink, Executable startLink) throws Throwable {
    admin("pay=50", "compare", "lead=a1", "lead=b1", "pay=50", "lead=a2", "lead=b2", "pay=50");
    restart("a2");
    restart("b2");
    assertTransfers(admin("pay=50", "compare", "pay=20"), 200);

    killLink.run();
    admin("pay=130", "purge");
    startLink.execute();
    assertTransfers(admin("compare", "pay=50", "compare"), 400);
    // Only a reader whose next entry was purged proposes a marker.
    admin("purge");
    assertThat(run(List.of("sh", "-c", "cat \"$0\"/a0/*/sm/snapshot.*", data.toString())))
        .containsPattern("(?m)^\\d+ STATE ");
  }

  private static void assertTransfers(String output, int count) {
    assertThat(output).containsPattern("ledgers are equal: STATE( -?\\d+){4} " + count + " ");
  }

  private void startGroups(String name) throws Exception {
    data = Files.createDirectories(WORK.resolve(name));
    Files.write(data.resolve("ports"), LocalPorts.next(9).stream().map(Object::toString).toList());
    admin("connectors");
    for (String member : MEMBERS) {
      restart(member);
    }
  }

  private void restart(String member) throws IOException {
    process(member).close();
    process(member).start(jvm.command(ADMIN, List.of(data.toString(), "member=" + member)));
  }

  private ServerProcess process(String name) {
    return processes.computeIfAbsent(
        name, each -> new ServerProcess(name, Host.loopback(name), data.resolve(name + ".txt")));
  }

  private String admin(String... steps) throws Exception {
    return run(
        jvm.command(ADMIN, Stream.concat(Stream.of(data.toString()), Stream.of(steps)).toList()));
  }

  private static String run(List<String> command) throws Exception {
    return project.run(command);
  }

  private static List<Path> list(Path directory, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, pattern)) {
      files.forEach(found::add);
    }
    return found;
  }
}
