package io.picsou.it.connectors;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads the entries that a connector wrote to a partition of a topic. */
final class TopicLog {
  private static final Duration POLL = Duration.ofSeconds(1);

  private final String bootstrap;
  private final TopicPartition partition;

  TopicLog(String bootstrap, String topic) {
    this(bootstrap, topic, 0);
  }

  TopicLog(String bootstrap, String topic, int partition) {
    this.bootstrap = bootstrap;
    this.partition = new TopicPartition(topic, partition);
  }

  /** Returns the sequence numbers of all committed records, in offset order. */
  List<Long> sequences() {
    return read(TopicLog::sequence);
  }

  /**
   * Returns all committed records as text. Omits the gap header, which may differ between replicas.
   */
  List<String> records() {
    return read(record -> {
      StringBuilder text = new StringBuilder();
      for (Header header : record.headers()) {
        if (!header.key().equals(EntryHeaders.GAP)) {
          text.append(header.key()).append('=').append(new String(header.value(), UTF_8));
          text.append(' ');
        }
      }
      return text.append(new String(record.value(), ISO_8859_1)).toString();
    });
  }

  private <T> List<T> read(Function<ConsumerRecord<byte[], byte[]>, T> mapper) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      List<T> results = new ArrayList<>();
      while (consumer.position(partition) < end) {
        consumer.poll(POLL).forEach(record -> results.add(mapper.apply(record)));
      }
      return results;
    }
  }

  private static long sequence(ConsumerRecord<byte[], byte[]> record) {
    byte[] value = record.headers().lastHeader(EntryHeaders.SEQUENCE).value();
    return Long.parseLong(new String(value, UTF_8));
  }
}
