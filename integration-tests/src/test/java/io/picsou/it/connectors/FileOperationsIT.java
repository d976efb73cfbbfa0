package io.picsou.it.connectors;

import static io.picsou.it.fixtures.StatusRuns.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.InstalledProgram;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rotates, loses and adds files of the quick start's link, by the procedures of the manual. */
@Tag("slow")
class FileOperationsIT extends FileLinks {
  @Test
  void logrotateRotatesTheLogsAndTheCopiesAreWrittenInSegments() throws Exception {
    String example = Files.readString(TestFiles.examples().resolve("logrotate/orders"));
    Path rules =
        Files.writeString(
            work.resolve("logrotate.conf"),
            example.replace("/tmp/picsou/", work.resolve("visits") + "-"));
    append("visits", 1, 1_000);
    register("visits", ROLES.subList(0, 3), Map.of());
    Map<String, String> writer = settings("visits", ROLES.get(3), Map.of());
    writer.put("file.segment.bytes", "10000");
    put("visits-4-writer", writer);

    for (int last = 1_000; last < 5_000; last += 1_000) {
      awaitSegments(last);
      logrotate(rules);
      append("visits", last + 1, last + 1_000);
    }
    awaitSegments(5_000);
    worker.stop();
    append("visits", 5_001, 6_000);
    logrotate(rules);
    append("visits", 6_001, 7_000);
    worker.restart();

    awaitSegments(7_000);
    assertThat(Path.of(file("visits", "a", 0) + ".5.gz")).exists();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> status(0, worker.address(), "--jmx", "localhost:" + jmxPort));
  }

  private void logrotate(Path rules) throws Exception {
    String program = InstalledProgram.find("logrotate", "logrotate").toString();
    String state = work.resolve("logrotate.state").toString();
    Files.setPosixFilePermissions(rules, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(work, PosixFilePermissions.fromString("rwxr-xr-x"));
    new ServerProcess("logrotate", Host.loopback("logrotate"), work.resolve("logrotate.log"))
        .run(
            List.of(program, "--force", "--state", state, rules.toString()), Duration.ofMinutes(1));
  }

  private void awaitSegments(int last) {
    for (int replica = 0; replica < 3; replica++) {
      Path directory = file("visits", "b", replica);
      await().atMost(TIMEOUT).until(() -> concatenate(directory).equals(lines("visits", 1, last)));
    }
  }

  private static String concatenate(Path directory) throws IOException {
    StringBuilder text = new StringBuilder();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        for (Path segment :
            files.filter(each -> each.toString().endsWith(".log")).sorted().toList()) {
          text.append(Files.readString(segment));
        }
      }
    }
    return text.toString();
  }

  @Test
  void aSenderResumesAfterRetentionIfItsConsumerResetsToTheLatestOffset() throws Exception {
    append("bids", 1, 1_000);
    register("bids", ROLES, Map.of("records.packed", "false"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
      await()
          .atMost(TIMEOUT)
          .until(() -> committed(admin, "bids-2-sender").equals(List.of(1_000L, 1_000L, 1_000L)));
      worker.rest().delete("bids-2-sender");
      await().atMost(TIMEOUT).until(() -> hasLeftItsGroup(admin, "bids-2-sender"));
      append("bids", 1_001, 1_100);
      for (int replica = 0; replica < 3; replica++) {
        TopicPartition partition = new TopicPartition("bids-a", replica);
        await().atMost(TIMEOUT).until(() -> endOffset(admin, partition) == 1_100);
        // This leaves fewer records before its position than a restarted sender reads.
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(950))).all().get();
      }
    }

    change("bids-2-sender", "consumer.override.auto.offset.reset", "latest");
    awaitCopies("bids", 1_100);
  }

  private static List<Long> committed(Admin admin, String sink) throws Exception {
    var offsets = admin.listConsumerGroupOffsets("connect-" + sink).partitionsToOffsetAndMetadata();
    return offsets.get().values().stream().map(each -> each.offset()).toList();
  }

  private static boolean hasLeftItsGroup(Admin admin, String sink) throws Exception {
    String group = "connect-" + sink;
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().isEmpty();
  }

  private static long endOffset(Admin admin, TopicPartition partition) throws Exception {
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()))
        .partitionResult(partition)
        .get()
        .offset();
  }

  @Test
  void aLostCopyAndANewReplicaAreFilledAfterRetention() throws Exception {
    start("sales");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
      for (String topic : List.of("sales-a", "sales-b")) {
        for (int partition = 0; partition < 3; partition++) {
          admin
              .deleteRecords(
                  Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(-1)))
              .all()
              .get();
        }
      }
      Files.delete(file("sales", "b", 1));
      append("sales", 1_001, 1_100);
      awaitProblem("sales-4-writer", "partition 1", "docs/troubleshooting.md#fill-a-copy");
      fill(1);
      awaitCopies("sales", 1_100);

      admin.createPartitions(Map.of("sales-b", NewPartitions.increaseTo(4))).all().get();
    }
    long entry = fill(3);
    request("PUT", "stop", "");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            request(
                    "PATCH",
                    "offsets",
                    "{\"offsets\": [{\"partition\": {\"rsm\": \"sales/3\"}, \"offset\": {\"seq\": "
                        + entry
                        + "}}]}")
                == 200);
    Map<String, String> membership =
        Map.of("picsou.receiving.replicas", "0,1,2,3", "picsou.receiving.epoch", "1");
    registered.get("sales-2-sender").putAll(membership);
    registered.get("sales-3-receiver").putAll(membership);
    put("sales-2-sender", registered.get("sales-2-sender"));
    registered.get("sales-3-receiver").put("topic.creation.default.partitions", "4");
    change("sales-3-receiver", "tasks.max", "4");
    change("sales-4-writer", "rsm.replicas", "4");
    worker.rest().resume("sales-3-receiver");
    append("sales", 1_101, 1_200);

    awaitCopies("sales", 1_200);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(file("sales", "b", 3)).hasContent(lines("sales", 1, 1_200)));
  }

  /** Runs the manual's commands for a replica, and returns the entry that they print. */
  private long fill(int replica) throws Exception {
    String page = Files.readString(TestFiles.examples().resolve("../docs/repair-log-files.md"));
    int from = page.indexOf("```sh\n", page.indexOf("## Fill a copy")) + "```sh\n".length();
    String script =
        page.substring(from, page.indexOf("```", from))
            .replace("b-0.txt", file("sales", "b", 0).toString())
            .replace("b-1.txt", file("sales", "b", replica).toString());
    Path output = work.resolve("fill-" + replica + ".log");
    new ServerProcess("fill", Host.loopback("fill"), output)
        .run(List.of("sh", "-ec", script), Duration.ofMinutes(1));
    return Long.parseLong(Files.readString(output).replaceFirst("(?s).*entry (\\d+) .*", "$1"));
  }

  private int request(String method, String action, String body) throws Exception {
    URI uri = URI.create("http://" + worker.address() + "/connectors/sales-3-receiver/" + action);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}
