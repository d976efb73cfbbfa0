package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.etcd.client.EtcdClient;
import io.picsou.etcd.client.EtcdCluster;
import io.picsou.etcd.client.Writers;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.RepeatedAction;
import io.picsou.it.fixtures.TestFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the change data capture connector in real workers with a heap of 256 MB. These system
 * properties make the tests larger: {@code picsou.capture.rounds} with {@code picsou.seed}, {@code
 * picsou.capture.keys} and {@code picsou.capture.writes}.
 */
@Tag("slow")
@Tag("seeded")
class ChangeCaptureIT {
  private static final Path WORK = TestFiles.workDirectory(ChangeCaptureIT.class);
  private static final Path PLUGINS = WORK.resolve("plugins");
  private static final Path PAGE = Path.of("..", "docs", "connectors", "change-data-capture.md");
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";
  private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
  private static final String ICEBERG = "org.apache.iceberg.connect.transforms.DebeziumTransform";
  private static final String NO_FSYNC = "--unsafe-no-fsync";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private static KafkaProcess kafka;
  private static ConnectProcess worker;

  /** The connectors that a test has created on the shared worker. */
  private final List<String> connectors = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    TestFiles.unpack(TestFiles.sourceArchive(), PLUGINS);
    // Both workers run the file connectors of the oldest Kafka. These read their version from a
    // class of its clients, which the newest Kafka has moved.
    install(TestFiles.filePlugins().resolve("connect-file"), "connect-file-*.jar");
    install(TestFiles.kafkaLibs(), "kafka-clients-*.jar");
    kafka = KafkaProcess.shared();
    worker = worker("oldest", TestFiles.kafkaLibs());
  }

  private static void install(Path directory, String glob) throws IOException {
    Path plugin = Files.createDirectories(PLUGINS.resolve("connect-file"));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, glob)) {
      for (Path jar : jars) {
        Files.copy(jar, plugin.resolve(jar.getFileName()));
      }
    }
  }

  @AfterEach
  void deleteConnectors() {
    connectors.forEach(worker.rest()::delete);
  }

  @AfterAll
  static void stop() {
    if (worker != null) {
      worker.kill();
    }
    if (kafka != null) {
      kafka.close();
    }
  }

  private static ConnectProcess worker(String name, Path libs) {
    Path debezium = TestFiles.newestKafkaLibs().resolveSibling("plugins");
    return ConnectProcess.start(
        WORK,
        name,
        kafka.bootstrap(),
        PLUGINS,
        Map.of(
            "plugin.path",
            PLUGINS + "," + debezium,
            "key.converter",
            STRINGS,
            "value.converter",
            JSON),
        new KafkaJvm(libs, List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")));
  }

  /** Returns the first group of the first match on the connector's page. */
  private static String documented(String regex) throws IOException {
    Matcher match = Pattern.compile(regex, Pattern.DOTALL).matcher(Files.readString(PAGE));
    assertThat(match.find()).as(regex).isTrue();
    return match.group(1);
  }

  /** Returns the documented configuration, with exactly-once support. */
  private static Map<String, String> source(String topic, EtcdCluster etcd) throws IOException {
    Map<String, String> settings =
        MAPPER.readValue(documented("-d '(\\{.*?\n})'"), new TypeReference<>() {});
    settings.put("etcd.endpoints", etcd.endpoints());
    settings.put("topic", topic);
    settings.put("heartbeat.topic", topic + "-heartbeats");
    settings.put("exactly.once.support", "required");
    return settings;
  }

  private void capture(String name, EtcdCluster etcd) throws IOException {
    Map<String, String> settings = source(name, etcd);
    settings.put("etcd.include.prefixes", "app/");
    settings.put("key.struct", "false");
    settings.put("key.converter", STRINGS);
    settings.put("value.converter.schemas.enable", "false");
    worker.rest().put(name, settings);
    connectors.add(name);
  }

  /** Reads a topic until a condition holds. Fails as soon as its connector does. */
  private static void read(String name, ChangeTopic topic, Callable<Boolean> done) {
    AtomicInteger polls = new AtomicInteger();
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          topic.poll();
          if (polls.incrementAndGet() % 20 == 0) {
            assertThat(worker.rest().failures(name)).isEmpty();
          }
          return done.call();
        });
  }

  private static Map<String, String> fileSink(String topic, Path file, String converter) {
    return new HashMap<>(
        Map.of(
            "connector.class", "org.apache.kafka.connect.file.FileStreamSinkConnector",
            "topics", topic,
            "file", file.toString(),
            "key.converter", STRINGS,
            "value.converter", converter));
  }

  private static List<String> awaitLines(Path file, int count) throws IOException {
    await("lines in " + file)
        .atMost(TIMEOUT)
        .until(() -> Files.readString(file).chars().filter(each -> each == '\n').count() >= count);
    return Files.readAllLines(file);
  }

  private static void etcdctl(EtcdCluster etcd, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(EtcdCluster.program("etcdctl").toString(), "--endpoints", etcd.endpoint(0)));
    command.addAll(List.of("--command-timeout=60s", "--dial-timeout=60s"));
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).start();
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isZero();
  }

  @Test
  void otherSinksReadTheChangesOnTheOldestKafka() throws Exception {
    assertThatSinksReadChanges("oldest", worker);
    connectors.addAll(List.of("etcd-changes", "json", "rows", "iceberg"));
  }

  @Test
  void otherSinksReadTheChangesOnTheNewestKafka() throws Exception {
    try (ConnectProcess newest = worker("newest", TestFiles.newestKafkaLibs())) {
      assertThatSinksReadChanges("newest", newest);
      newest.kill();
    }
  }

  private static void assertThatSinksReadChanges(String name, ConnectProcess on) throws Exception {
    Path json = Files.createFile(WORK.resolve(name + ".json"));
    Path rows = Files.createFile(WORK.resolve(name + ".rows"));
    Map<String, String> unwrapping = fileSink(name, rows, JSON);
    unwrapping.put("transforms", "unwrap");
    unwrapping.put("transforms.unwrap.type", "io.debezium.transforms.ExtractNewRecordState");
    unwrapping.put("transforms.unwrap.add.fields", "op");
    unwrapping.put("transforms.unwrap.delete.tombstone.handling.mode", "rewrite");
    Path icebergRows = Files.createFile(WORK.resolve(name + ".iceberg"));
    Map<String, String> iceberg = fileSink(name, icebergRows, JSON);
    iceberg.put("transforms", "cdc");
    iceberg.put("transforms.cdc.type", ICEBERG);
    kafka.createTopic(name, 1);
    try (EtcdCluster etcd = EtcdCluster.start(WORK.resolve(name), 1);
        ChangeTopic heartbeats = new ChangeTopic(kafka, name + "-heartbeats")) {
      Map<String, String> source = source(name, etcd);
      on.rest().put("etcd-changes", source);
      on.rest().put("json", fileSink(name, json, STRINGS));
      on.rest().put("rows", unwrapping);
      on.rest().put("iceberg", iceberg);
      // The first heartbeat shows that the watch has started, so the put is not in the snapshot.
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .until(() -> {
            heartbeats.poll();
            return !heartbeats.keys().isEmpty();
          });
      etcdctl(etcd, "put", "/config/color", "blue");
      etcdctl(etcd, "del", "/config/color");

      List<String> lines = awaitLines(json, 3);
      assertThat(comparable(MAPPER.readTree(lines.get(0)).get("payload")))
          .isEqualTo(comparable(MAPPER.readTree(documented("```json\n(.*?)```"))));
      assertThat(MAPPER.readTree(lines.get(1)).at("/payload/op").asText()).isEqualTo("d");
      assertThat(lines.get(2)).isEqualTo("null");
      List<String> unwrapped = awaitLines(rows, 2);
      assertThat(unwrapped.get(0)).contains("key=/config/color,value=blue,", "__op=c");
      assertThat(unwrapped.get(1)).contains("key=/config/color,", "__deleted=true");
      List<String> transformed = awaitLines(icebergRows, 2);
      assertThat(transformed.get(0)).contains("value=blue,", "op=I", "target=etcd." + name);
      assertThat(transformed.get(1)).contains("key=/config/color,", "op=D");

      source.keySet().removeIf(setting -> setting.contains(".converter"));
      source.put("key.format", "bytes");
      assertThat(on.rest().refusal("binary", source)).contains("Set key.converter");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void otherSinksReadALogThroughTheConverter(boolean packed) throws Exception {
    String name = "log-" + packed;
    Path file = Files.createFile(WORK.resolve(name + ".entries"));
    kafka.createTopic(name, 1);
    try (EtcdCluster etcd = EtcdCluster.start(WORK.resolve(name), 1)) {
      etcdctl(etcd, "put", "greeting", "hello");
      Map<String, String> source =
          Map.of(
              "connector.class",
              "io.picsou.connect.source.EtcdSourceConnector",
              "value.converter",
              "org.apache.kafka.connect.converters.ByteArrayConverter",
              "rsm.id",
              "a",
              "topic",
              name,
              "records.packed",
              Boolean.toString(packed),
              "etcd.endpoints",
              etcd.endpoints());
      worker.rest().put(name, Converters.named(source));
      worker
          .rest()
          .put(name + "-sink", fileSink(name, file, "io.picsou.connect.source.EtcdEntryConverter"));
      connectors.addAll(List.of(name, name + "-sink"));

      assertThat(awaitLines(file, 1).get(0))
          .startsWith(
              "Struct{entries=[Struct{sequence=1,type=revision,"
                  + "changes=[Struct{op=put,key=greeting,value=hello}]}");
    }
  }

  /** Overwrites the fields that differ between runs. */
  private static JsonNode comparable(JsonNode event) {
    assertThat(((ObjectNode) event).replace("ts_ms", null).isIntegralNumber()).isTrue();
    assertThat(((ObjectNode) event.get("source")).replace("cluster_id", null).asText())
        .matches("[0-9a-f]+");
    for (String field : List.of("version", "table", "ts_ms", "ts_us", "ts_ns")) {
      assertThat(((ObjectNode) event.get("source")).remove(field).isNull()).as(field).isFalse();
    }
    return event;
  }

  @Test
  void noChangeIsMissingOrDuplicatedAfterKills() throws Exception {
    long seed = Long.getLong("picsou.seed", 1);
    Random random = new Random(seed);
    Random writes = new Random(seed);
    try (EtcdCluster etcd = EtcdCluster.start(WORK.resolve("rounds"), 3);
        ChangeTopic topic = new ChangeTopic(kafka, "rounds")) {
      long start;
      try (EtcdClient client = etcd.client(0)) {
        start = client.put("app/first", "from the snapshot");
      }
      capture("rounds", etcd);
      read("rounds", topic, () -> topic.snapshotRecords() > 0);
      RepeatedAction.Action write =
          () -> {
            try (Writers writers = new Writers(etcd, 3, 20, writes.nextLong())) {
              writers.await();
            }
          };
      RepeatedAction clients = new RepeatedAction(Duration.ofMillis(200), write);
      try (clients) {
        for (int round = 0; round < Integer.getInteger("picsou.capture.rounds", 2); round++) {
          // A new task watches the first member, so killing that one forces a switch.
          int member = round == 0 ? 0 : random.nextInt(etcd.size());
          etcd.kill(member);
          int count = topic.changes().size() + 200 + random.nextInt(400);
          read("rounds", topic, () -> topic.changes().size() > count);
          worker.kill();
          etcd.restart(member);
          worker.restart();
          int before = topic.changes().size();
          read("rounds", topic, () -> topic.changes().size() > before + 200);
        }
      }

      try (EtcdClient client = etcd.client(0)) {
        client.put("app/last", "after all faults");
        List<String> expected = new ArrayList<>();
        client.events(
            start,
            event ->
                expected.add(
                    event.getKv().getModRevision() + " " + event.getKv().getKey().toStringUtf8()));
        expected.removeIf(each -> !each.contains(" app/"));
        read("rounds", topic, () -> topic.keys().containsKey("app/last"));
        assertThat(topic.changes()).as("seed %d", seed).isEqualTo(expected);
        assertThat(topic.keys()).as("seed %d", seed).isEqualTo(client.content("app/"));
        System.out.printf(Locale.ROOT, "Seed %d: %,d changes, each once%n", seed, expected.size());
      }
    }
  }

  @Test
  void aLargeSnapshotCompletesWhileTheSourceIsCompacted() throws Exception {
    int keys = Integer.getInteger("picsou.capture.keys", 50_000);
    int batch = 500;
    String value = "v".repeat(300);
    try (EtcdCluster etcd =
            EtcdCluster.start(WORK.resolve("large"), 1, NO_FSYNC, "--max-txn-ops=" + batch);
        EtcdClient client = etcd.client(0);
        ChangeTopic topic = new ChangeTopic(kafka, "large")) {
      for (int first = 0; first < keys; first += batch) {
        client.txn(
            IntStream.range(first, Math.min(keys, first + batch))
                .mapToObj(key -> EtcdClient.putOp("app/" + key, value))
                .toList());
      }
      AtomicInteger writes = new AtomicInteger();
      AtomicInteger compactions = new AtomicInteger();
      long start = System.nanoTime();
      RepeatedAction writer =
          new RepeatedAction(
              Duration.ofMillis(50),
              () -> client.put("app/live", Integer.toString(writes.incrementAndGet())));
      RepeatedAction compactor =
          new RepeatedAction(
              Duration.ofSeconds(2),
              () -> {
                // A physical compaction of a large store can exceed the request's deadline.
                long revision = client.put("other", "");
                etcdctl(etcd, "compact", Long.toString(revision));
                compactions.incrementAndGet();
              });
      try (writer;
          compactor) {
        capture("large", etcd);
        read("large", topic, () -> topic.keys().size() > keys);
      }
      double seconds = (System.nanoTime() - start) / 1e9;

      client.put("app/live", "last");
      read("large", topic, () -> topic.keys().get("app/live").equals("last"));
      assertThat(IntStream.range(0, keys).filter(i -> !value.equals(topic.keys().get("app/" + i))))
          .isEmpty();
      assertThat(topic.snapshotRecords()).isBetween(keys, keys + 1);
      System.out.printf(
          Locale.ROOT,
          "Snapshot of %,d keys: %.1f s, %d compactions%n",
          keys,
          seconds,
          compactions.get());
    }
  }

  /** Prints the timings. Its assertions do not depend on the timing. */
  @Test
  void everyWriteOfASourceAtFullSpeedArrives() throws Exception {
    int writes = Integer.getInteger("picsou.capture.writes", 10_000);
    String value = "v".repeat(500);
    try (EtcdCluster etcd = EtcdCluster.start(WORK.resolve("speed"), 1, NO_FSYNC);
        EtcdClient client = etcd.client(0);
        ChangeTopic topic = new ChangeTopic(kafka, "speed")) {
      client.put("app/first", value);
      capture("speed", etcd);
      read("speed", topic, () -> topic.snapshotRecords() > 0);
      AtomicInteger started = new AtomicInteger();
      AtomicLong lastWrite = new AtomicLong();
      long start = System.nanoTime();
      List<RepeatedAction> clients = new ArrayList<>();
      for (int i = 0; i < 32; i++) {
        RepeatedAction.Action write =
            () -> {
              for (int key; (key = started.getAndIncrement()) < writes; ) {
                client.put("app/" + key % 100_000, value);
                lastWrite.accumulateAndGet(System.nanoTime() - start, Math::max);
              }
            };
        clients.add(new RepeatedAction(TIMEOUT, write));
      }
      read("speed", topic, () -> topic.changes().size() >= writes);
      double captured = (System.nanoTime() - start) / 1e9;
      clients.forEach(RepeatedAction::close);

      assertThat(topic.changes()).hasSize(writes).doesNotHaveDuplicates();
      double written = lastWrite.get() / 1e9;
      System.out.printf(
          Locale.ROOT,
          "%,d writes: in etcd after %.2f s, in the topic after %.2f s, ratio %.3f%n",
          writes,
          written,
          captured,
          written / captured);
    }
  }
}
