package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.common.local.LocalPorts;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.it.fixtures.ContainerFixture;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.log.GeneratorReader;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.rsm.file.LogFiles;
import io.picsou.rsm.file.LogReport;
import io.picsou.testcontainers.ConnectContainer;
import io.picsou.testcontainers.EtcdLink;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;

/**
 * Replicates etcd and a log file between containers while servers are killed and the network is
 * cut. The workers have no exactly-once support, and each replica has its own connectors. {@link
 * WorkersIT} covers the opposite setup. The tests share the servers, but not their connectors.
 */
@Tag("slow")
@Tag("ci")
class ReplicationFaultsIT {
  private static final long REVISIONS = 6_000;
  private static final int FILE_ENTRIES = 3_000;
  private static final int TIMEOUT_SECONDS = 180;
  private static final Duration TIMEOUT = Duration.ofSeconds(TIMEOUT_SECONDS);
  private static final Duration CUT = Duration.ofSeconds(3);
  private static final int KAFKA_PORT = LocalPorts.next();
  private static final String BOOTSTRAP = "localhost:" + KAFKA_PORT;

  /**
   * The first two are Connect's defaults, with which a killed worker loses a minute of offsets. The
   * short sessions let a restarted worker take over its partitions sooner.
   */
  private static final Map<String, String> WORKER_SETTINGS =
      Map.of(
          "exactly.once.source.support", "disabled",
          "offset.flush.interval.ms", "60000",
          "session.timeout.ms", "6000",
          "heartbeat.interval.ms", "2000",
          "consumer.session.timeout.ms", "6000",
          "consumer.heartbeat.interval.ms", "2000");

  /** Adds a listener through which the test reads the topics. */
  private static final Map<String, String> BROKER_SETTINGS =
      Map.of(
          "listeners",
          "PLAINTEXT://:9092,CONTROLLER://localhost:9093,TEST://:9094",
          "advertised.listeners",
          "PLAINTEXT://kafka:9092,TEST://" + BOOTSTRAP,
          "listener.security.protocol.map",
          "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TEST:PLAINTEXT");

  private static ContainerFixture fixture;
  private static EtcdLink sites;

  @BeforeAll
  static void startServers() throws IOException {
    fixture = new ContainerFixture(ReplicationFaultsIT.class);
    sites = new EtcdLink(List.of(TestFiles.sourceArchive(), TestFiles.sinkArchive()));
    sites.withNetwork(fixture.network()).withChanges(ReplicationFaultsIT::customize).startServers();
  }

  private static void customize(GenericContainer<?> container) {
    fixture.customize(container);
    if (container instanceof ConnectContainer) {
      ContainerFixture.override(container, "worker.properties", WORKER_SETTINGS);
    } else if (ContainerFixture.name(container).equals("kafka")) {
      ContainerFixture.override(container, "broker.properties", BROKER_SETTINGS);
      container.setPortBindings(List.of("127.0.0.1:" + KAFKA_PORT + ":9094"));
    }
  }

  @AfterEach
  void healNetwork() {
    sites.healNetwork();
  }

  @AfterAll
  static void stopServers() {
    sites.stop();
    fixture.close();
  }

  @Test
  void everyRevisionIsAppliedOnceDespiteKilledServersAndACutNetwork() throws Exception {
    ExampleConnectors connectors = ExampleConnectors.connectorPerReplica();
    connectors.register("b", sites.workerB().rest());
    connectors.register("a", sites.workerA().rest());

    try (EtcdClient a = new EtcdClient(sites.a().endpoint(0));
        EtcdClient b = new EtcdClient(sites.b().endpoint(0))) {
      // The receivers have not stored an offset yet, so they restart with less than they have
      // acknowledged.
      try (EtcdWorkload workload = writeUntil(REVISIONS / 3)) {
        await().atMost(TIMEOUT).until(() -> checkpoint(b) > 0);
        sites.b().kill(2);
        sites.workerB().kill();
        sites.workerB().restart();
        sites.b().restart(2);
        workload.await(TIMEOUT_SECONDS);
      }
      try (EtcdWorkload workload = writeUntil(REVISIONS * 2 / 3)) {
        sites.a().kill(1);
        sites.workerA().kill();
        workload.await(TIMEOUT_SECONDS);
        sites.workerA().restart();
        sites.a().restart(1);
      }

      long beforeCut = sites.lastEntry();
      await().atMost(TIMEOUT).until(() -> checkpoint(b) >= beforeCut);
      sites.cutNetwork();
      long atCut = sites.lastEntry();
      try (EtcdWorkload workload = writeUntil(a.revision() + REVISIONS / 3)) {
        workload.await(TIMEOUT_SECONDS);
      }
      await("nothing crosses the cut").during(CUT).until(() -> checkpoint(b) <= atCut);
      sites.healNetwork();
    }

    long last = sites.lastEntry();
    assertThat(last).isGreaterThanOrEqualTo(REVISIONS);
    for (String topic : List.of("b-0", "b-1", "b-2")) {
      ReplicationAssertions.awaitWholeLog(new TopicLog(BOOTSTRAP, topic), last, false);
    }
    ReplicationAssertions.awaitSameContent(sites.a().endpoint(0), sites.b().endpoint(2));
    try (EtcdClient b = new EtcdClient(sites.b().endpoint(0))) {
      await().atMost(TIMEOUT).until(() -> checkpoint(b) >= last);
    }
    EtcdHistory history = new EtcdHistory(sites.b().endpoint(0));
    history.assertTransactionsAreAtomic();
    history.assertEachEntryWasAppliedOnce(last);
  }

  private static EtcdWorkload writeUntil(long revision) {
    return new EtcdWorkload(List.of(sites.a().endpoints()), revision, revision);
  }

  private static long checkpoint(EtcdClient target) {
    String value = target.get(EtcdHistory.CHECKPOINT).getValue().toStringUtf8();
    return value.isEmpty() ? 0 : Long.parseLong(value);
  }

  @Test
  void aGrowingLogFileReachesEveryReplicaDespiteACutNetwork() throws IOException {
    appendToSources(1);
    for (String name : List.of("b-0-source", "b-1-source", "b-0-sink", "b-1-sink")) {
      sites.workerB().rest().put(name, fileConnector(name));
    }
    for (String name : List.of("a-0-source", "a-1-source", "a-0-sink", "a-1-sink")) {
      sites.workerA().rest().put(name, fileConnector(name));
    }
    awaitTargetsEqualSource(FILE_ENTRIES);

    sites.cutNetwork();
    appendToSources(FILE_ENTRIES + 1);
    await("nothing crosses the cut")
        .during(CUT)
        .until(() -> targets().allMatch(target -> target.entries() == FILE_ENTRIES));
    sites.healNetwork();

    awaitTargetsEqualSource(2 * FILE_ENTRIES);
  }

  /** Returns a connector of examples/file, with the names and addresses of these containers. */
  private static Map<String, String> fileConnector(String name) throws IOException {
    Properties example = new Properties();
    Path file = TestFiles.examples().resolve("file/" + name + ".properties");
    try (Reader reader = Files.newBufferedReader(file)) {
      example.load(reader);
    }
    Map<String, String> settings = new HashMap<>();
    for (String key : example.stringPropertyNames()) {
      String value = example.getProperty(key);
      settings.put(
          key,
          switch (key) {
            case "topic", "topics", "picsou.link.id" -> "file-" + value;
            case "file.path" -> ContainerFixture.SHARED + value;
            default -> value.replace("127.0.0.1", "link-b");
          });
    }
    if (settings.get("connector.class").endsWith("PicsouSourceConnector")) {
      settings.put("picsou.listen", "0.0.0.0:740" + settings.get("picsou.replica.id"));
    }
    if (settings.containsKey("picsou.link.id")) {
      settings.put("picsou.security.protocol", "PLAINTEXT");
    }
    if (settings.get("connector.class").endsWith("FileSinkConnector")) {
      settings.put("file.permissions", "644");
    }
    return settings;
  }

  private static void appendToSources(long first) {
    for (String name : List.of("a-0.log", "a-1.log")) {
      try (FileLogAppender log = FileLogAppender.open(fixture.sharedDirectory().resolve(name))) {
        for (long sequence = first; sequence < first + FILE_ENTRIES; sequence++) {
          Entry entry = GeneratorReader.entry(sequence, 1_000);
          log.append(Frame.of(List.of(entry)));
        }
        log.force();
      }
    }
  }

  private static void awaitTargetsEqualSource(long entries) {
    LogReport source = LogFiles.verify(fixture.sharedDirectory().resolve("a-0.log"));
    assertThat(source.entries()).isEqualTo(entries);
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(targets()).containsExactly(source, source));
  }

  /** Returns a report for each target file that exists. */
  private static Stream<LogReport> targets() {
    return Stream.of("b-0.log", "b-1.log")
        .map(fixture.sharedDirectory()::resolve)
        .filter(file -> file.toFile().length() > 0)
        .map(LogFiles::verify);
  }
}
