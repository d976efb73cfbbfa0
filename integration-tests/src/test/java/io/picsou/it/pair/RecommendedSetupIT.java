package io.picsou.it.pair;

import static io.picsou.it.pair.PairFixture.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testkit.ConnectWorkers;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The main job: a standby follows its primary, and takes over in a planned switch and in a
 * disaster. Each side has three etcd members. The sides share a broker, and three workers that have
 * the settings of the manual and otherwise Connect's defaults.
 */
class RecommendedSetupIT {
  private static final Path WORK = TestFiles.workDirectory(RecommendedSetupIT.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long TTL_SECONDS = 3_600;
  private static final int REPLICAS = 3;

  @Test
  void writesArriveAndSurviveAFailover() throws IOException, InterruptedException {
    try (EtcdCluster clusterA = EtcdCluster.start(WORK.resolve("a"), REPLICAS);
        EtcdCluster clusterB = EtcdCluster.start(WORK.resolve("b"), REPLICAS);
        KafkaProcess kafka = KafkaProcess.start(WORK.resolve("kafka"));
        ConnectWorkers workers = workers(kafka);
        EtcdClient a = clusterA.client(0);
        EtcdClient b = clusterB.client(0)) {
      workers.start();
      workers.awaitReady();
      Path pair =
          Files.writeString(
              WORK.resolve("pair.properties"),
              PairLines.side("a", clusterA, workers) + PairLines.side("b", clusterB, workers));
      a.put("app/old", "1");
      a.put("unrelated", "1");
      connect(pair, 0, "start", "a", "b");
      assertThat(b.content("app/")).isEqualTo(Map.of("app/old", "1"));

      a.put("app/lock", "held", a.grant(TTL_SECONDS));
      a.txn(List.of(EtcdClient.deleteOp("app/old"), EtcdClient.putOp("app/new", "2")));
      Map<String, String> expected = Map.of("app/lock", "held", "app/new", "2");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(b.content("app/")).isEqualTo(expected));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(connect(pair, 0, "status")).contains("The copy of a in b is "));

      assertThat(connect(pair, 0, "failover", "b")).contains("a stays a complete copy");
      assertThat(b.content("app/")).isEqualTo(expected);
      assertThat(b.count("unrelated")).isZero();
      assertThat(b.grantedTtl(b.get("app/lock").getLease())).isEqualTo(TTL_SECONDS);
      b.put("app/new", "3");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(a.content("app/")).containsEntry("app/new", "3"));

      IntStream.range(0, REPLICAS).forEach(clusterB::kill);
      String output = connect(pair, 0, "failover", "a", "--lost");
      assertThat(output.substring(0, output.indexOf("Clients may write")))
          .contains("a has applied everything")
          .doesNotContain("b-to-a-etcd-sink", "b-to-a-picsou-source");
      assertThat(a.content("app/")).isEqualTo(Map.of("app/lock", "held", "app/new", "3"));
      assertThat(a.count("picsou/applied/drain")).isZero();
    }
  }

  private static ConnectWorkers workers(KafkaProcess kafka) throws IOException {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Properties settings = recommendedSettings();
    settings.putAll(ThreeHosts.requiredSettings(kafka.bootstrap(), plugins));
    for (String store : List.of("config", "offset", "status")) {
      settings.put(store + ".storage.replication.factor", "1");
    }
    return new ConnectWorkers(
        WORK, ThreeHosts.hosts("worker"), KafkaJvm.USUAL.withHeap("384m"), settings);
  }

  private static Properties recommendedSettings() throws IOException {
    String page = Files.readString(TestFiles.examples().resolveSibling("docs/install.md"));
    Matcher block =
        Pattern.compile("worker settings are recommended:\\s+```properties([^`]+)").matcher(page);
    assertThat(block.find()).as("the manual recommends worker settings").isTrue();
    Properties settings = new Properties();
    settings.load(new StringReader(block.group(1)));
    return settings;
  }
}
