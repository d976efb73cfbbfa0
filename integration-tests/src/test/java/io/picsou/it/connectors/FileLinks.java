package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.common.local.LocalPorts;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Runs the file connectors of the quick start on a real worker, with a log for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FileLinks {
  static final Duration TIMEOUT = Duration.ofMinutes(3);
  static final List<String> ROLES = List.of("1-reader", "2-sender", "3-receiver", "4-writer");

  final Path work = TestFiles.workDirectory(getClass());
  final int jmxPort = LocalPorts.next();
  KafkaProcess kafka;
  ConnectProcess worker;

  private int firstPort;
  final Map<String, Map<String, String>> registered = new HashMap<>();

  @BeforeAll
  void startWorker() {
    Path plugins = work.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    kafka = KafkaProcess.shared();
    Map<String, String> defaults = Map.of("exactly.once.source.support", "disabled");
    worker =
        ConnectProcess.start(
            work, "t", kafka.bootstrap(), plugins, defaults, KafkaJvm.USUAL.withJmx(jmxPort));
  }

  @AfterAll
  void stopWorker() {
    worker.close();
    kafka.close();
  }

  @BeforeEach
  void choosePorts() {
    firstPort = LocalPorts.range(10);
  }

  @AfterEach
  void deleteConnectors() {
    registered.keySet().forEach(worker.rest()::delete);
    registered.clear();
  }

  void start(String log) throws IOException {
    append(log, 1, 1_000);
    register(log, ROLES, Map.of());
    awaitCopies(log, 1_000);
  }

  /**
   * Registers shipped files for a log, with other values for some of the settings that they have.
   */
  void register(String log, List<String> roles, Map<String, String> changes) throws IOException {
    for (String role : roles) {
      put(log + "-" + role, settings(log, role, changes));
    }
  }

  Map<String, String> settings(String log, String role, Map<String, String> changes)
      throws IOException {
    String text =
        Files.readString(TestFiles.examples().resolve("quick-start/file/" + role + ".json"))
            .replace("orders", log)
            .replace("7100-7109", firstPort + "-" + (firstPort + 9))
            .replace("/tmp/picsou/", work.resolve(log) + "-");
    Map<String, String> settings = new HashMap<>();
    new ObjectMapper()
        .readTree(text)
        .get("config")
        .properties()
        .forEach(each ->
            settings.put(
                each.getKey(), changes.getOrDefault(each.getKey(), each.getValue().asText())));
    if (settings.containsKey("file.rotated.pattern")) {
      settings.put("file.rotated.names", "{file}.{down:1}");
    }
    return settings;
  }

  void put(String name, Map<String, String> settings) {
    worker.rest().put(name, settings);
    registered.put(name, settings);
  }

  void change(String name, String setting, String value) {
    registered.get(name).put(setting, value);
    put(name, registered.get(name));
  }

  Path file(String log, String side, int replica) {
    return work.resolve(log + "-" + side + "-" + replica + ".txt");
  }

  static String lines(String log, int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(k -> log + " " + k + "\n")
        .collect(joining());
  }

  void append(String log, int first, int last) throws IOException {
    for (int replica = 0; replica < 3; replica++) {
      Files.writeString(file(log, "a", replica), lines(log, first, last), CREATE, APPEND);
    }
  }

  void awaitCopies(String log, int last) {
    for (int replica = 0; replica < 3; replica++) {
      Path copy = file(log, "b", replica);
      await()
          .atMost(TIMEOUT)
          .until(() -> Files.exists(copy) && Files.readAllLines(copy).size() >= last);
      assertThat(copy).hasContent(lines(log, 1, last));
    }
  }

  void awaitProblem(String... parts) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(status(1, worker.address(), "--jmx", "localhost:" + jmxPort))
                .contains(parts));
  }
}
