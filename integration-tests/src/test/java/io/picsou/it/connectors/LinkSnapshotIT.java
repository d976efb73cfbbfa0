package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.testcontainers.ConnectRest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that snapshots replace missing history on a link of three senders and three receivers. The
 * connectors run in a real worker, and read an etcd cluster.
 */
@Tag("slow")
class LinkSnapshotIT {
  private static final Path WORK = TestFiles.workDirectory(LinkSnapshotIT.class);
  private static final int REPLICAS = 3;

  /** A busy machine must not cause an election, which would fail the test's own writes. */
  private static final String STABLE_LEADER = "--election-timeout=5000";

  private static final int KEYS = 300;
  private static final String LAST = "written last";

  private static KafkaProcess kafka;
  private static ConnectProcess process;
  private static ConnectRest worker;

  private final Set<String> connectors = new HashSet<>();

  @BeforeAll
  static void start() {
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    kafka = KafkaProcess.shared();
    process = ConnectProcess.start(WORK, "a", kafka.bootstrap(), plugins);
    worker = process.rest();
  }

  @AfterAll
  static void stop() {
    if (process != null) {
      process.close();
    }
    if (kafka != null) {
      kafka.close();
    }
  }

  @AfterEach
  void removeConnectors() {
    connectors.forEach(worker::delete);
  }

  /** The cluster is compacted before the link starts, and again while one source is offline. */
  @Test
  void allReceiversWriteTheSameRecordsDespiteCompaction() throws Exception {
    String log = "compacted";
    try (EtcdCluster a = EtcdCluster.start(WORK.resolve(log), REPLICAS, STABLE_LEADER);
        EtcdClient client = new EtcdClient(a.endpoint(0))) {
      write(client);
      client.compact(client.revision());
      startSources(log, a);
      startLink(log, Map.of());
      worker.awaitRunning(log + "-etcd-2");
      TopicLog offlineSourceTopic = new TopicLog(kafka.bootstrap(), log + "-2");
      await().atMost(Duration.ofSeconds(120)).until(() -> !offlineSourceTopic.records().isEmpty());
      worker.delete(log + "-etcd-2");
      write(client);
      client.compact(client.revision());
      worker.put(log + "-etcd-2", Converters.named(source(log, a, 2)));
      client.put(LAST, "");

      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> offlineSourceTopic.records().stream().anyMatch(each -> each.contains(LAST)));
      assertThat(offlineSourceTopic.records())
          .filteredOn(each -> each.contains("picsou.header.picsou.start"))
          .as("snapshots")
          .hasSizeGreaterThan(1);
      awaitEqualCopies(log);
    }
  }

  /**
   * The topics lose their oldest entries before the link starts. The senders' windows are therefore
   * full of later entries when the snapshot that replaces the lost ones is written.
   */
  @Test
  void aSnapshotUnblocksSendersWithFullWindows() throws Exception {
    String log = "shortened";
    try (EtcdCluster a = EtcdCluster.start(WORK.resolve(log), REPLICAS, STABLE_LEADER);
        EtcdClient client = new EtcdClient(a.endpoint(0))) {
      write(client);
      startSources(log, a);
      for (int i = 0; i < REPLICAS; i++) {
        TopicLog topic = new TopicLog(kafka.bootstrap(), log + "-" + i);
        await().atMost(Duration.ofSeconds(60)).until(() -> topic.records().size() >= KEYS);
        kafka.deleteRecords(log + "-" + i, KEYS / 10);
      }
      startLink(log, Map.of("picsou.send.window.bytes", "65536"));
      await().atMost(Duration.ofSeconds(90)).until(LinkSnapshotIT::allSendersWaitForASnapshot);

      client.put("picsou/applied/snapshot/" + log, "begin");
      client.put(LAST, "");
      awaitEqualCopies(log);
    }
  }

  private static boolean allSendersWaitForASnapshot() throws IOException {
    try (Stream<String> messages = Files.lines(WORK.resolve("worker-a.log"))) {
      return messages.filter(each -> each.contains("no snapshot starts after it")).count()
          >= REPLICAS;
    }
  }

  private static void awaitEqualCopies(String log) {
    List<TopicLog> received =
        IntStream.range(0, REPLICAS)
            .mapToObj(i -> new TopicLog(kafka.bootstrap(), log + "-copy-" + i))
            .toList();
    await()
        .atMost(Duration.ofSeconds(120))
        .untilAsserted(() -> {
          List<String> first = received.get(0).records();
          assertThat(first).anyMatch(each -> each.contains(LAST));
          assertThat(received)
              .allSatisfy(
                  each -> assertThat(each.records()).startsWith(first.toArray(String[]::new)));
        });
  }

  private static void write(EtcdClient client) {
    for (int i = 0; i < KEYS; i++) {
      client.put("k" + i, i + "x".repeat(1_000));
    }
  }

  private void startSources(String log, EtcdCluster cluster) throws Exception {
    for (int i = 0; i < REPLICAS; i++) {
      kafka.createTopic(log + "-" + i, 1);
      put(log + "-etcd-" + i, source(log, cluster, i));
    }
  }

  private void startLink(String log, Map<String, String> more) throws Exception {
    String addresses =
        "0@localhost:%s,1@localhost:%s,2@localhost:%s"
            .formatted(LocalPorts.next(), LocalPorts.next(), LocalPorts.next());
    for (int i = 0; i < REPLICAS; i++) {
      String copy = log + "-copy-" + i;
      kafka.createTopic(copy, 1);
      Map<String, String> settings = link(log, i, addresses, more);
      put(log + "-sender-" + i, with(settings, "sink.PicsouSink", "topics", log + "-" + i));
      put(log + "-receiver-" + i, with(settings, "source.PicsouSource", "topic", copy));
    }
  }

  private void put(String connector, Map<String, String> settings) {
    worker.put(connector, Converters.named(settings));
    connectors.add(connector);
  }

  private static Map<String, String> source(String log, EtcdCluster cluster, int replica) {
    return Map.of(
        "connector.class",
        "io.picsou.connect.source.EtcdSourceConnector",
        "topic",
        log + "-" + replica,
        "rsm.id",
        log,
        "etcd.endpoints",
        cluster.endpoint(replica));
  }

  private static Map<String, String> link(
      String log, int replica, String addresses, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("picsou.link.id", log);
    settings.put("picsou.sending.cluster", log);
    settings.put("picsou.sending.replicas", "0,1,2");
    settings.put("picsou.sending.u", "1");
    settings.put("picsou.receiving.cluster", "b");
    settings.put("picsou.receiving.replicas", addresses);
    settings.put("picsou.receiving.u", "1");
    settings.put("picsou.replica.id", Integer.toString(replica));
    return settings;
  }

  private static Map<String, String> with(
      Map<String, String> link, String connector, String topicKey, String topic) {
    Map<String, String> settings = new HashMap<>(link);
    settings.put("connector.class", "io.picsou.connect." + connector + "Connector");
    settings.put(topicKey, topic);
    return settings;
  }
}
