package io.picsou.it.connectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.it.fixtures.ConnectProcess;
import io.picsou.it.fixtures.Converters;
import io.picsou.it.fixtures.KafkaProcess;
import io.picsou.it.fixtures.TestFiles;
import io.picsou.rsm.file.FileLogAppender;
import io.picsou.testcontainers.ConnectRest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the connectors on a worker whose default converters are JSON, as in many Connect clusters.
 */
@Tag("slow")
class WorkerDefaultsIT {
  private static final Path WORK = TestFiles.workDirectory(WorkerDefaultsIT.class);
  private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  @Test
  void unnamedConvertersAreRefusedAndTheDocumentedFixesWork() {
    Path log = WORK.resolve("a.log");
    write(log);
    Path plugins = WORK.resolve("plugins");
    TestFiles.unpack(TestFiles.sourceArchive(), plugins);
    TestFiles.unpack(TestFiles.sinkArchive(), plugins);
    Map<String, String> converters =
        Map.of("key.converter", JSON, "value.converter", JSON, "plugin.discovery", "hybrid_fail");
    try (KafkaProcess kafka = KafkaProcess.shared();
        ConnectProcess worker =
            ConnectProcess.start(WORK, "json", kafka.bootstrap(), plugins, converters)) {
      kafka.createTopic("log", 1);
      TopicLog topic = new TopicLog(kafka.bootstrap(), "log");

      worker.rest().put("lost", source(log, Map.of("value.converter", BYTES, "topic", "missing")));
      Map<String, String> unnamed = source(log, Map.of());
      unnamed.keySet().removeAll(List.of("key.converter", "value.converter"));
      assertThat(worker.rest().refusal("source", unnamed)).contains("value.converter", BYTES);

      worker.rest().put("source", source(log, Map.of("value.converter", BYTES)));
      await()
          .atMost(Duration.ofSeconds(180))
          .untilAsserted(() -> assertThat(topic.sequences()).containsExactly(1L, 2L, 3L));
      assertUnsafeSettingsAreRejected(worker.rest(), log);
      assertTheLogCanBeWrittenToANewTopic(kafka, worker.rest(), log);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(WORK.resolve("worker-json.log"))
                  .content()
                  .contains("topic missing", "Kafka answers, but has no such partition."));
      assertThat(worker.rest().failures("sink")).isEmpty();
    }
  }

  /**
   * Follows the steps in docs/troubleshooting.md for replacing a damaged topic. At first the sink
   * has a header converter that sends every record to the dead letter queue.
   */
  private static void assertTheLogCanBeWrittenToANewTopic(
      KafkaProcess kafka, ConnectRest rest, Path log) {
    kafka.createTopic("log2", 1);
    rest.reset("source");
    rest.put("source", source(log, Map.of("value.converter", BYTES, "topic", "log2")));
    rest.resume("source");
    Map<String, String> tolerant =
        sink(
            Map.of(
                "topics",
                "log2",
                "header.converter",
                "org.apache.kafka.connect.converters.IntegerConverter",
                "errors.tolerance",
                "all",
                "errors.deadletterqueue.topic.name",
                "dead-letters",
                "errors.deadletterqueue.topic.replication.factor",
                "1"));
    rest.put("sink", tolerant);
    assertThat(rest.awaitFailure("sink"))
        .contains("has dropped the records of log2-0 from offset 0");
    tolerant.remove("header.converter");
    rest.put("sink", tolerant);
    await()
        .atMost(Duration.ofSeconds(180))
        .untilAsserted(() -> assertThat(WORK.resolve("b.log")).hasSameBinaryContentAs(log));
    assertThat(new TopicLog(kafka.bootstrap(), "log2").sequences()).containsExactly(1L, 2L, 3L);
  }

  private static void assertUnsafeSettingsAreRejected(ConnectRest rest, Path log) {
    assertThat(rest.refusal("sink", sink(Map.of("topics", "log,other"))))
        .contains("topics: a log is one topic");
    assertThat(rest.refusal("source", source(log, Map.of("errors.tolerance", "all"))))
        .contains("errors.tolerance: a skipped record would be a gap");
    assertThat(rest.refusal("sink", sink(Map.of("topics", "log", "value.converter", JSON))))
        .contains("value.converter: it does not keep the bytes");
  }

  private static Map<String, String> source(Path log, Map<String, String> extra) {
    Map<String, String> config =
        new HashMap<>(Map.of("topic", "log", "rsm.id", "a", "file.path", log.toString()));
    config.put("connector.class", "io.picsou.connect.source.FileSourceConnector");
    config.putAll(extra);
    return Converters.named(config);
  }

  private static Map<String, String> sink(Map<String, String> extra) {
    Map<String, String> config = new HashMap<>(extra);
    config.put("connector.class", "io.picsou.connect.sink.FileSinkConnector");
    config.put("file.path", WORK.resolve("b.log").toString());
    return Converters.named(config);
  }

  private static void write(Path log) {
    try (FileLogAppender appender = FileLogAppender.open(log)) {
      appender.append(
          Frame.of(
              List.of(
                  Entry.of(1, new byte[30]),
                  Entry.of(2, new byte[30]),
                  Entry.of(3, new byte[30]))));
    }
  }
}
