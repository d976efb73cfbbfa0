package io.picsou.it.release;

import static io.picsou.it.release.Terminal.blocks;
import static io.picsou.it.release.Terminal.quote;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands of docs/quick-start.md on the oldest and the newest Kafka, with only its
 * addresses and its directory changed. It needs curl and unzip.
 */
@Tag("slow")
class QuickStartIT {
  private static final Path WORK = TestFiles.workDirectory(QuickStartIT.class);
  private static final Path ROOT = TestFiles.examples().getParent();

  private final Map<String, String> replacements = new HashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void theCommandsPrintWhatThePageShows(String release) throws IOException {
    Path libs = release.equals("oldest") ? TestFiles.kafkaLibs() : TestFiles.newestKafkaLibs();

    run(Files.createDirectory(WORK.resolve(release)), libs, UnaryOperator.identity());
  }

  /**
   * Replaces the jar as docs/guides/platforms.md says, and also copies a log whose reader uses a
   * class that was generated for Protobuf 4. On Java 24 and newer, the workers deny Unsafe.
   */
  @Test
  void bothQuickStartsAndAUsersClassRunOnProtobuf4() throws Exception {
    Path work = Files.createDirectory(WORK.resolve("protobuf-4"));
    String version = System.getProperty("picsou.it.newest-protobuf");
    Path built = buildUsersProject(work, version);
    String platforms = Files.readString(ROOT.resolve("docs/guides/platforms.md"));
    String install =
        """
        cp %1$s/dependency/protobuf-java-*.jar .
        %2$s
        cp %1$s/orders.jar files/plugins/picsou-connect-source-*/lib
        ls files/plugins/*/lib
        export KAFKA_OPTS=%3$s
        """
            .formatted(
                quote(built),
                blocks(platforms, "sh").get(0).replace("/opt/connect", "files"),
                Runtime.version().feature() < 24 ? "" : "--sun-misc-unsafe-memory-access=deny");
    String copyUsersLog =
        """
        register %s/*.json
        for second in $(seq 180); do [ -s files/user.txt ] || sleep 1; done
        cat files/user.txt
        """
            .formatted(quote(TestFiles.resource("protobuf-4")));

    String output =
        run(
            work,
            TestFiles.newestKafkaLibs(),
            script ->
                script
                    .replace("for port in", install + "for port in")
                    .replace("kill \"$(cat", copyUsersLog + "kill \"$(cat"));

    assertThat(platforms).contains("also runs on " + version.replaceFirst("\\.\\d+$", "."));
    assertThat(output)
        .contains("order 42 was parsed by protobuf-java-" + version + ".jar")
        .doesNotContain("protobuf-java-3");
  }

  /** Returns the output directory of a project that selects its own version of Protobuf. */
  private static Path buildUsersProject(Path work, String protobuf) throws Exception {
    OutsideProject project = new OutsideProject(work.resolve("project"), work);
    project.run(
        List.of(
            "cp",
            "-R",
            TestFiles.resource("protobuf-4").toString(),
            project.directory().toString()));
    project.prepare();
    String archive = TestFiles.sourceArchive().getFileName().toString();
    project.maven(
        "-Dpicsou.repository=" + project.repositoryUrl(),
        "-Dpicsou.version=" + archive.replaceAll("picsou-connect-source-|-plugin\\.zip", ""),
        "-Dprotobuf.version=" + protobuf,
        "package",
        "dependency:copy-dependencies");
    return project.directory().resolve("target");
  }

  /** Runs the page's commands after an edit, and returns their output. */
  private String run(Path work, Path libs, UnaryOperator<String> edit) throws IOException {
    try (KafkaProcess kafka =
            KafkaProcess.start(work.resolve("broker"), new KafkaJvm(libs, List.of()));
        EtcdCluster a = EtcdCluster.start(Files.createDirectory(work.resolve("a")), 3);
        EtcdCluster b = EtcdCluster.start(Files.createDirectory(work.resolve("b")), 3)) {
      replacements.put("/tmp/picsou", "./files");
      replacements.put("localhost:9092", kafka.bootstrap());
      for (int member = 0; member < 3; member++) {
        replacements.put("a" + member + ":2379", a.endpoint(member));
        replacements.put("b" + member + ":2379", b.endpoint(member));
      }
      useFreePorts();
      Path home = work.resolve("release");
      copyReleaseFiles(home);
      String page = adapt(Files.readString(ROOT.resolve("docs/quick-start.md")));
      String script =
          "KAFKA_HOME=%s%n%swait"
              .formatted(
                  quote(installKafka(work, libs)), edit.apply(String.join("", blocks(page, "sh"))));

      try (Terminal terminal = new Terminal(home, "terminal", script)) {
        String output = terminal.awaitExit(0);
        assertThat(output).contains(blocks(page, "text")).contains("\nhello\n");
        return output;
      }
    }
  }

  private void useFreePorts() {
    for (String port : List.of("8083", "8084")) {
      replacements.put(port, Integer.toString(LocalPorts.next()));
    }
    for (String range : List.of("7100-7109", "7110-7119")) {
      int first = LocalPorts.range(10);
      replacements.put(range, first + "-" + (first + 9));
    }
  }

  /** Replaces in one pass, because a free port may contain the digits of another. */
  private String adapt(String text) {
    String any =
        replacements.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
    return Pattern.compile(any)
        .matcher(text)
        .replaceAll(match -> Matcher.quoteReplacement(replacements.get(match.group())));
  }

  private void copyReleaseFiles(Path home) throws IOException {
    Path plugins = Files.createDirectories(home.resolve("plugins"));
    for (Path archive : List.of(TestFiles.sourceArchive(), TestFiles.sinkArchive())) {
      Files.copy(archive, plugins.resolve(archive.getFileName()));
    }
    try (Stream<Path> examples = Files.walk(TestFiles.examples().resolve("quick-start"))) {
      for (Path example : examples.filter(Files::isRegularFile).toList()) {
        Path copy = home.resolve(ROOT.relativize(example));
        Files.createDirectories(copy.getParent());
        Files.writeString(copy, adapt(Files.readString(example)));
      }
    }
    Files.writeString(
        home.resolve("examples/quick-start/pair.properties"),
        adapt("b.picsou.receiving.places=localhost:7100-7109\n"),
        StandardOpenOption.APPEND);
    Path command = home.resolve("picsou");
    Files.writeString(
        command,
        "#!/bin/sh%nexec %s -XX:TieredStopAtLevel=1 -cp %s %s \"$@\"%n"
            .formatted(
                quote(Path.of(System.getProperty("java.home"), "bin", "java")),
                quote(Path.of(System.getProperty("java.class.path"))),
                Picsou.class.getName()));
    assertThat(command.toFile().setExecutable(true)).isTrue();
  }

  /** Maven provides Kafka's jars, but not the script that starts a worker. */
  private static Path installKafka(Path work, Path libs) throws IOException {
    Path script =
        Files.createDirectories(work.resolve("kafka/bin")).resolve("connect-distributed.sh");
    Files.writeString(
        script,
        """
        #!/bin/sh
        exec %s -Xmx512m -XX:TieredStopAtLevel=1 $KAFKA_OPTS -cp %s org.apache.kafka.connect.cli.ConnectDistributed "$@"
        """
            .formatted(
                quote(Path.of(System.getProperty("java.home"), "bin", "java")),
                quote(libs.resolve("*"))));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    return work.resolve("kafka");
  }
}
