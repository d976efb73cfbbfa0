package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.local.LocalPorts;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes the mistakes that could mix two logs with the file connectors of the quick start, on a real
 * worker. Each copy must stay a true one, and the cause must be reported.
 */
@Tag("slow")
class TrueCopiesIT {
  private static final Path WORK = TestFiles.workDirectory(TrueCopiesIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final List<String> ROLES =
      List.of("1-reader", "2-sender", "3-receiver", "4-writer");
  private static final int JMX_PORT = LocalPorts.next();

  private static KafkaProcess kafka;
  private static ConnectProcess worker;

  private final int firstPort = LocalPorts.range(10);
  private final Map<String, Map<String, String>> registered = new HashMap<>();

  @BeforeAll
  static void startWorker() {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    kafka = KafkaProcess.shared();
    Map<String, String> defaults = Map.of("exactly.once.source.support", "disabled");
    worker =
        ConnectProcess.start(
            WORK, "t", kafka.bootstrap(), plugins, defaults, KafkaJvm.USUAL.withJmx(JMX_PORT));
  }

  @AfterAll
  static void stopWorker() {
    worker.close();
    kafka.close();
  }

  @AfterEach
  void deleteConnectors() {
    registered.keySet().forEach(worker.rest()::delete);
  }

  @Test
  void aReplicaWithAnExtraLineIsOutvotedAndCanBeRepaired() throws IOException {
    start("orders");
    assertThat(Files.readAllLines(WORK.resolve("worker-t.log")))
        .noneMatch(line -> line.matches(".*(WARN|ERROR).*io\\.picsou.*orders.*"));

    Files.writeString(file("orders", "a", 1), "replica 1 has restarted\n", APPEND);
    append("orders", 1_001, 10_000);
    awaitCopies("orders", 10_000);
    awaitProblem("The log of sender 1 of link orders-to-b differs", "near entry 1001");

    worker.rest().reset("orders-1-reader");
    Files.writeString(file("orders", "a", 1), lines("orders", 1, 10_000));
    change("orders-1-reader", "topic", "orders-a2");
    change("orders-2-sender", "topics", "orders-a2");
    worker.rest().resume("orders-1-reader");
    append("orders", 10_001, 11_000);
    awaitCopies("orders", 11_000);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> status(0, worker.address(), "--jmx", "localhost:" + JMX_PORT));
  }

  @Test
  void aResetReaderContinuesButARenamedOneOfARotatedFileDoesNot() throws IOException {
    start("events");
    worker.rest().reset("events-1-reader");
    worker.rest().resume("events-1-reader");
    append("events", 1_001, 1_200);
    awaitCopies("events", 1_200);

    worker.rest().delete("events-1-reader");
    for (int replica = 0; replica < 3; replica++) {
      Files.delete(file("events", "a", replica));
    }
    append("events", 1_201, 3_000);
    put("events-new-reader", registered.remove("events-1-reader"));

    for (int replica = 0; replica < 3; replica++) {
      awaitProblem("Sender " + replica + " of link events-to-b sends nothing of that log");
    }
    awaitCopies("events", 1_200);
  }

  /** After restarts, the receivers of the first log find only the senders of the second one. */
  @Test
  void aDuplicatedLinkDoesNotContinueTheCopiesOfTheOriginal() throws IOException {
    start("trades");
    worker.rest().delete("trades-2-sender");
    registered.remove("trades-2-sender");
    Map<String, String> sameIds =
        Map.of(
            "rsm.id",
            "trades",
            "picsou.sending.cluster",
            "trades",
            "picsou.link.id",
            "trades-to-b");
    append("quotes", 1, 5_000);
    register("quotes", ROLES.subList(0, 2), sameIds);
    awaitProblem("of link trades-to-b differs from the receiver's log in entry 1");

    change("trades-3-receiver", "picsou.linger.ms", "2");
    for (int replica = 0; replica < 3; replica++) {
      awaitProblem(file("trades", "b", replica) + " is a copy of another log");
    }
    awaitCopies("trades", 1_000);
  }

  private void start(String log) throws IOException {
    append(log, 1, 1_000);
    register(log, ROLES, Map.of());
    awaitCopies(log, 1_000);
  }

  /**
   * Registers shipped files for a log, with other values for some of the settings that they have.
   */
  private void register(String log, List<String> roles, Map<String, String> changes)
      throws IOException {
    for (String role : roles) {
      String text =
          Files.readString(TestFiles.examples().resolve("quick-start/file/" + role + ".json"))
              .replace("orders", log)
              .replace("7100-7109", firstPort + "-" + (firstPort + 9))
              .replace("/tmp/picsou/", WORK.resolve(log) + "-");
      Map<String, String> settings = new HashMap<>();
      new ObjectMapper()
          .readTree(text)
          .get("config")
          .properties()
          .forEach(
              each ->
                  settings.put(
                      each.getKey(),
                      changes.getOrDefault(each.getKey(), each.getValue().asText())));
      put(log + "-" + role, settings);
    }
  }

  private void put(String name, Map<String, String> settings) {
    worker.rest().put(name, settings);
    registered.put(name, settings);
  }

  private void change(String name, String setting, String value) {
    registered.get(name).put(setting, value);
    put(name, registered.get(name));
  }

  private static Path file(String log, String side, int replica) {
    return WORK.resolve(log + "-" + side + "-" + replica + ".txt");
  }

  private static String lines(String log, int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(k -> log + " " + k + "\n")
        .collect(joining());
  }

  private static void append(String log, int first, int last) throws IOException {
    for (int replica = 0; replica < 3; replica++) {
      Files.writeString(file(log, "a", replica), lines(log, first, last), CREATE, APPEND);
    }
  }

  private static void awaitCopies(String log, int last) {
    for (int replica = 0; replica < 3; replica++) {
      Path copy = file(log, "b", replica);
      await()
          .atMost(TIMEOUT)
          .until(() -> Files.exists(copy) && Files.readAllLines(copy).size() >= last);
      assertThat(copy).hasContent(lines(log, 1, last));
    }
  }

  private static void awaitProblem(String... parts) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(status(1, worker.address(), "--jmx", "localhost:" + JMX_PORT))
                    .contains(parts));
  }
}
