package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes the mistakes that could mix two logs with the file connectors of the quick start, on a real
 * worker. Each copy must stay a true one, and the cause must be reported. It needs curl.
 */
@Tag("slow")
class TrueCopiesIT extends FileLinks {
  @Test
  void aReplicaWithAnExtraLineIsOutvotedAndCanBeRepaired() throws Exception {
    start("orders");
    assertThat(Files.readAllLines(work.resolve("worker-t.log")))
        .noneMatch(line -> line.matches(".*(WARN|ERROR).*io\\.picsou.*orders.*"));

    Files.writeString(file("orders", "a", 1), "replica 1 has restarted\n", APPEND);
    append("orders", 1_001, 10_000);
    awaitCopies("orders", 10_000);
    awaitProblem("The log of sender 1 of link orders-to-b differs");
    // A receiver names the start of the run of 256 entries, unless it has confirmed a part of it.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(status(1, worker.address(), "--jmx", "localhost:" + jmxPort))
                .containsPattern("near entry (769|7[7-9]\\d|[89]\\d\\d|100[01]) "));

    repair("orders", script -> script);
    append("orders", 10_001, 11_000);
    awaitCopies("orders", 11_000);
    awaitNoProblem();
  }

  @Test
  void oneReplicaOfARotatedLogIsRepairedAfterItsFirstFileIsGone() throws Exception {
    startRotated("clicks");
    Files.writeString(file("clicks", "a", 1), "replica 1 has restarted\n", APPEND);
    append("clicks", 3_001, 4_000);
    awaitCopies("clicks", 4_000);
    awaitProblem("The log of sender 1 of link clicks-to-b differs");

    repair("clicks", script -> script);
    append("clicks", 4_001, 5_000);
    awaitCopies("clicks", 5_000);
    awaitNoProblem();

    // The repaired replica has its vote back.
    for (int replica = 0; replica < 2; replica++) {
      Files.writeString(file("clicks", "a", replica), lines("clicks", 5_001, 6_000), APPEND);
    }
    awaitCopies("clicks", 6_000);
  }

  @Test
  void aSecondWrongReplicaStopsTheLinkUntilOneIsRepaired() throws Exception {
    startRotated("views");
    for (int replica = 0; replica < 3; replica++) {
      String lost =
          replica == 0 ? "" : lines("views", 3_000 + 500 * replica, 3_000 + 500 * replica);
      String text = lines("views", 3_001, 5_000).replace(lost, "");
      Files.writeString(file("views", "a", replica), text, APPEND);
    }
    awaitProblem("has stopped at entry 4000", "without sender 1");
    awaitCopies("views", 3_999);

    String earlierLine =
        """
        '{"seq": 3000, "file": "views-a-1.txt", "line": 1001, '"$(grep -o '"fingerprint":"[^"]*"' <<< "$offset")"'}'\
        """;
    repair("views", script -> script.replace("\"$offset\"", earlierLine));

    awaitCopies("views", 5_000);
  }

  /** Leaves lines 1,001 to 2,000 in a rotated file, and the next 1,000 in the current one. */
  private void startRotated(String log) throws IOException {
    start(log);
    for (int last = 1_000; last < 3_000; last += 1_000) {
      for (int replica = 0; replica < 3; replica++) {
        Path current = file(log, "a", replica);
        Files.move(current, Path.of(current + ".1"), REPLACE_EXISTING);
      }
      append(log, last + 1, last + 1_000);
      awaitCopies(log, last + 1_000);
    }
  }

  /** Runs the manual's commands that repair replica 1. */
  private void repair(String log, UnaryOperator<String> change) throws Exception {
    String page = Files.readString(TestFiles.examples().resolve("../docs/repair-log-files.md"));
    String section =
        page.substring(page.indexOf("### Repair one replica"), page.indexOf("## Another log"));
    String script =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(section)
            .results()
            .map(block -> block.group(1))
            .collect(joining())
            .replace("worker-a:8083", worker.address())
            .replace("kafka-a:9092", kafka.bootstrap())
            .replace("orders-reader", "orders-1-reader")
            .replace("orders-sender", "orders-2-sender")
            .replace("wrong", "orders-wrong")
            .replaceAll("\\ba-([01])\\b", "orders-a-$1")
            .replace("orders", log);
    String setup = "cd '%s'; KAFKA_HOME='%s'%n".formatted(work, DeleteRecords.install(work));
    new ServerProcess("repair", Host.loopback("repair"), work.resolve(log + "-repair.log"))
        .run(List.of("bash", "-eo", "pipefail", "-c", setup + change.apply(script)), TIMEOUT);
  }

  private void awaitNoProblem() {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> status(0, worker.address(), "--jmx", "localhost:" + jmxPort));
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
    awaitProblem("of link trades-to-b differs in entry 1 from the log that has arrived");

    change("trades-3-receiver", "picsou.linger.ms", "2");
    awaitProblem("This sender's log differs from the copy of receiver");
    awaitCopies("trades", 1_000);
  }
}
