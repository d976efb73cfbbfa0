package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes the mistakes that could mix two logs with the file connectors of the quick start, on a real
 * worker. Each copy must stay a true one, and the cause must be reported.
 */
@Tag("slow")
class TrueCopiesIT extends FileLinks {
  @Test
  void aReplicaWithAnExtraLineIsOutvotedAndCanBeRepaired() throws IOException {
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
        .untilAsserted(
            () ->
                assertThat(status(1, worker.address(), "--jmx", "localhost:" + jmxPort))
                    .containsPattern("near entry (769|7[7-9]\\d|[89]\\d\\d|100[01]) "));

    worker.rest().reset("orders-1-reader");
    Files.writeString(file("orders", "a", 1), lines("orders", 1, 10_000));
    change("orders-1-reader", "topic", "orders-a2");
    change("orders-2-sender", "topics", "orders-a2");
    worker.rest().resume("orders-1-reader");
    append("orders", 10_001, 11_000);
    awaitCopies("orders", 11_000);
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
    for (int replica = 0; replica < 3; replica++) {
      awaitProblem(file("trades", "b", replica) + " is a copy of another log");
    }
    awaitCopies("trades", 1_000);
  }
}
