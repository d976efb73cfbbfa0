package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the manual's procedures for rotated logs with the quick start's link. It needs curl. */
@Tag("slow")
class RotatedLogsIT extends FileLinks {
  @Test
  void replicasWhoseOldestFilesBeginWithDifferentLinesAreReported() throws Exception {
    for (int replica = 0; replica < 3; replica++) {
      gzip("uneven", replica, 1, lines("uneven", 1 + 10 * replica, 100));
    }
    append("uneven", 101, 200);
    register("uneven", ROLES, Map.of());

    awaitProblem("their oldest files may begin with different lines", "#align-the-replicas");
  }

  @Test
  void theManualsCommandsAlignTheReplicas() throws Exception {
    gzip("orders", 0, 3, lines("orders", 5_001, 5_100));
    gzip("orders", 0, 2, lines("orders", 5_101, 5_200));
    gzip("orders", 1, 2, lines("orders", 5_001 - 120, 5_200));
    gzip("orders", 2, 3, lines("orders", 5_001 - 97, 5_050));
    gzip("orders", 2, 2, lines("orders", 5_051, 5_200));
    for (int replica = 0; replica < 3; replica++) {
      gzip("orders", replica, 1, lines("orders", 5_201, 5_300));
    }
    append("orders", 5_301, 7_000);
    Map<String, String> reader = settings("orders", ROLES.get(0), Map.of());
    Map<String, ?> stopped =
        Map.of("name", "orders-reader", "initial_state", "STOPPED", "config", reader);
    worker.rest().create(new ObjectMapper().writeValueAsString(stopped));
    registered.put("orders-reader", reader);
    register("orders", ROLES.subList(1, 4), Map.of());

    String page = Files.readString(TestFiles.examples().resolve("../docs/repair-log-files.md"));
    int from = page.indexOf("```sh\n", page.indexOf("## Align")) + "```sh\n".length();
    run(
        page.substring(from, page.indexOf("```", from))
            .replace("localhost:8084", worker.address())
            .replace("\"a-", "\"orders-a-"));

    awaitContent("orders", lines("orders", 5_001, 7_000));
  }

  @Test
  void theCopiesContinueAfterAFileThatAllReplicasHaveLost() throws Exception {
    start("lost");
    String connector = worker.address() + "/connectors/lost-1-reader";
    String stop =
        "curl -fsS -X PUT %1$s/stop; until curl -fsS %1$s/status | grep -qF '\"tasks\":[]'; do sleep 1; done"
            .formatted(connector);
    run(stop);
    for (int replica = 0; replica < 3; replica++) {
      Files.delete(file("lost", "a", replica));
      gzip("lost", replica, 1, lines("lost", 2_001, 3_000));
    }
    append("lost", 3_001, 4_000);
    worker.rest().resume("lost-1-reader");
    await().atMost(TIMEOUT).until(() -> worker.rest().failures("lost-1-reader").size() == 3);
    assertThat(worker.rest().failures("lost-1-reader"))
        .allMatch(trace -> trace.contains("cannot be followed after line 1000"));

    run(stop);
    String offsets =
        IntStream.range(0, 3)
            .mapToObj(replica ->
                """
                {"partition": {"rsm": "lost%s"}, "offset": {"seq": 1000, "file": "lost-a-%s.txt.1.gz"}}\
                """
                    .formatted(replica == 0 ? "" : "/" + replica, replica))
            .collect(Collectors.joining(","));
    run(
        "curl -fsS -X PATCH %s/offsets -H 'Content-Type: application/json' -d '{\"offsets\": [%s]}'"
            .formatted(connector, offsets));
    worker.rest().resume("lost-1-reader");

    awaitContent("lost", lines("lost", 1, 1_000) + lines("lost", 2_001, 4_000));
  }

  private void gzip(String log, int replica, int counter, String text) throws IOException {
    Path file = Path.of(file(log, "a", replica) + "." + counter + ".gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  private void run(String script) throws Exception {
    new ServerProcess("curl", Host.loopback("curl"), work.resolve("curl.log"))
        .run(List.of("sh", "-ec", script), TIMEOUT);
  }

  private void awaitContent(String log, String expected) {
    for (int replica = 0; replica < 3; replica++) {
      Path copy = file(log, "b", replica);
      await()
          .atMost(TIMEOUT)
          .until(() -> Files.exists(copy) && Files.size(copy) >= expected.length());
      assertThat(copy).hasContent(expected);
    }
  }
}
