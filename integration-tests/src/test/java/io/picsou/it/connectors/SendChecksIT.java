package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaJvm;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.file.FileLogAppender;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The inspection of a worker's thread depends on behavior that Connect's API does not specify. This
 * test runs sources with and without it, in real workers of the oldest and the newest supported
 * Kafka.
 */
@Tag("slow")
class SendChecksIT {
  private static final Path WORK = TestFiles.workDirectory(SendChecksIT.class);
  private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void checksConvertersRecordSizesAndPartitions(String version) {
    Path work = WORK.resolve(version);
    Path libs = version.equals("oldest") ? TestFiles.kafkaLibs() : TestFiles.newestKafkaLibs();
    Path plugins = work.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    Map<String, String> defaults = Map.of("key.converter", JSON, "value.converter", BYTES);
    KafkaJvm jvm = new KafkaJvm(libs, List.of());

    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker =
            ConnectProcess.start(work, "checks", kafka.bootstrap(), plugins, defaults, jvm)) {
      List.of("plain", "keyed", "large").forEach(topic -> kafka.createTopic(topic, 1));
      Entry unkeyed = Entry.of(1, new byte[30]);
      Entry keyed = new Entry(1, new byte[] {1}, new byte[30], List.of());
      worker.rest().put("late", withoutInspection(source(work, "late", unkeyed)));
      worker.rest().put("missing", source(work, "missing", unkeyed));
      worker.rest().put("plain", source(work, "plain", unkeyed));
      worker.rest().put("keyed", source(work, "keyed", keyed));
      Map<String, String> large = source(work, "large", Entry.of(1, new byte[20_000]));
      large.put("producer.override.max.request.size", "10000");
      worker.rest().put("large", large);

      assertThat(worker.rest().awaitFailure("keyed")).contains("Entry 1 ", "key.converter");
      assertThat(new TopicLog(kafka.bootstrap(), "keyed").sequences()).isEmpty();
      assertThat(worker.rest().awaitFailure("large")).contains("Entry 1 needs a message of more");
      assertThat(worker.rest().awaitFailure("missing"))
          .contains("InterruptException", "KafkaProducer.waitOnMetadata");
      await()
          .atMost(Duration.ofSeconds(180))
          .untilAsserted(() ->
              assertThat(work.resolve("worker-checks.log"))
                  .content()
                  .contains("topic late: Kafka answers, but has no such partition."));
      kafka.createTopic("late", 1);
      for (String topic : List.of("plain", "late")) {
        TopicLog log = new TopicLog(kafka.bootstrap(), topic);
        await()
            .atMost(Duration.ofSeconds(180))
            .untilAsserted(() -> assertThat(log.sequences()).containsExactly(1L));
        assertThat(worker.rest().failures(topic)).isEmpty();
      }
    }
  }

  private static Map<String, String> withoutInspection(Map<String, String> config) {
    config.put("picsou.worker.inspection", "false");
    return config;
  }

  /** Writes a log with one entry, and returns a source for it whose key converter changes bytes. */
  private static Map<String, String> source(Path work, String topic, Entry entry) {
    Path log = work.resolve(topic + ".log");
    try (FileLogAppender appender = FileLogAppender.open(log)) {
      appender.append(Frame.of(List.of(entry)));
    }
    Map<String, String> config =
        new HashMap<>(Map.of("topic", topic, "rsm.id", "a", "file.path", log.toString()));
    config.put("connector.class", "io.picsou.connect.source.FileSourceConnector");
    config.put("key.converter", JSON);
    return Converters.named(config);
  }
}
