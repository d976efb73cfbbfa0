package io.picsou.it.connectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.picsou.it.fixtures.KafkaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The committed records of a topic of change events, in JSON without schemas. Not thread-safe. */
final class ChangeTopic implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final List<String> changes = new ArrayList<>();
  private final Map<String, String> keys = new HashMap<>();
  private final KafkaConsumer<String, String> consumer;
  private int snapshotRecords;

  ChangeTopic(KafkaProcess kafka, String name) {
    kafka.createTopic(name, 1);
    consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", kafka.bootstrap(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest",
                "max.partition.fetch.bytes", "16777216",
                "max.poll.records", "100000"),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(name, 0)));
  }

  /** Reads the next records, if there are any. */
  void poll() throws IOException {
    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
      if (record.value() == null) {
        keys.remove(record.key());
        continue;
      }
      JsonNode event = MAPPER.readTree(record.value());
      // Large tests repeat one value, which is then kept only once.
      keys.put(record.key(), event.at("/after/value").asText().intern());
      if (event.at("/source/snapshot").asBoolean()) {
        snapshotRecords++;
      } else {
        changes.add(event.at("/source/revision").asLong() + " " + record.key());
      }
    }
  }

  /** Returns the revision and the key of each change, in order. */
  List<String> changes() {
    return changes;
  }

  /** Returns the keys and values that topic compaction would leave. */
  Map<String, String> keys() {
    return keys;
  }

  int snapshotRecords() {
    return snapshotRecords;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
