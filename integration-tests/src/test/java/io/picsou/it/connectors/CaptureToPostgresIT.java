package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.Host;
import io.picsou.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's recipe from etcd to a PostgreSQL table. Only the addresses differ. */
@Tag("slow")
class CaptureToPostgresIT {
  private static final Path WORK = TestFiles.workDirectory(CaptureToPostgresIT.class);
  private static final Path PAGE = Path.of("..", "docs", "connectors", "change-data-capture.md");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> CONNECTORS = List.of("etcd-changes", "etcd-table");

  private final Random random = new Random(1);

  @Test
  void theTableEqualsEtcd(@TempDir Path data) throws Exception {
    try (PostgresProcess postgres = new PostgresProcess(data, WORK);
        EtcdCluster cluster = EtcdCluster.start(WORK.resolve("etcd"), 1);
        EtcdClient etcd = cluster.client(0);
        KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker = ConnectProcess.start(WORK, "a", kafka.bootstrap(), plugins())) {
      etcd.put("/config/büro's \"logo\"", "grün");
      etcd.put("/config/empty", "");
      etcd.put("/other", "not captured");
      followRecipe(cluster, worker, postgres);
      awaitEqual(etcd, worker, postgres);

      putAndDelete(etcd);
      etcd.put("/config/large", "v".repeat(1_200_000));
      etcd.put("/config/leased", "1", etcd.grant(3_600));
      awaitEqual(etcd, worker, postgres);

      etcd.put("/config/leased", "2", etcd.grant(2));
      await().atMost(TIMEOUT).until(() -> etcd.count("/config/leased") == 0);
      awaitEqual(etcd, worker, postgres);

      putAndDelete(etcd);
      worker.kill();
      putAndDelete(etcd);
      etcd.deletePrefix("/config/1");
      worker.restart();
      awaitEqual(etcd, worker, postgres);
    }
  }

  private static Path plugins() throws IOException, InterruptedException {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    Path sink = TestFiles.newestKafkaLibs().resolveSibling("jdbc-sink.tar.gz");
    try (ServerProcess tar =
        new ServerProcess("tar", Host.loopback("tar"), WORK.resolve("tar.log"))) {
      tar.run(List.of("tar", "-xzf", sink.toString(), "-C", plugins.toString()), TIMEOUT);
    }
    return plugins;
  }

  private static void followRecipe(
      EtcdCluster etcd, ConnectProcess worker, PostgresProcess postgres)
      throws IOException, InterruptedException {
    for (String statement : documented("```sql\n(.*?)```").lines().toList()) {
      postgres.query("postgres", statement);
    }
    for (String name : CONNECTORS) {
      String json =
          documented(name + "/config .*?-d '(\\{.*?\n})'")
              .replace("localhost:2379", etcd.endpoints())
              .replace("localhost:5432", postgres.address());
      worker
          .rest()
          .put(
              name,
              new ObjectMapper().readValue(json, new TypeReference<Map<String, String>>() {}));
    }
  }

  private static String documented(String regex) throws IOException {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(Files.readString(PAGE))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  /** Uses few keys, so that one batch of the sink has several changes of each. */
  private void putAndDelete(EtcdClient etcd) {
    for (int i = 0; i < 200; i++) {
      String key = "/config/" + random.nextInt(30);
      if (random.nextInt(3) == 0) {
        etcd.delete(key);
      } else {
        etcd.put(key, "v" + random.nextInt());
      }
    }
  }

  private static void awaitEqual(EtcdClient etcd, ConnectProcess worker, PostgresProcess postgres) {
    List<String> expected =
        etcd.content("/config/").entrySet().stream()
            .map(each -> each.getKey() + "|" + each.getValue())
            .toList();
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          assertThat(CONNECTORS).flatMap(worker.rest()::failures).isEmpty();
          assertThat(postgres.query("etcd", "SELECT to_regclass('config')"))
              .containsExactly("config");
          assertThat(postgres.query("etcd", documented("-Atc '(.*?)'")))
              .containsExactlyInAnyOrderElementsOf(expected);
        });
  }
}
