package io.picsou.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads from a topic when the broker got its entries. Not thread-safe. */
final class TopicTimestamps implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);

  /** A minute without any record. */
  private static final int IDLE_POLLS = 300;

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final TopicPartition partition;

  TopicTimestamps(String bootstrap, String topic) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", bootstrap, "max.partition.fetch.bytes", 16 << 20);
    this.partition = new TopicPartition(topic, 0);
    this.consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.assign(List.of(partition));
  }

  /** The number of the last entry that the topic has; 0 if it is empty. */
  long last() {
    long end = end();
    if (end == 0) {
      return 0;
    }
    consumer.seek(partition, end - 1);
    List<ConsumerRecord<byte[], byte[]>> records = consumer.poll(POLL).records(partition);
    return records.isEmpty() ? 0 : last(records.get(records.size() - 1));
  }

  private long end() {
    return consumer.endOffsets(List.of(partition)).get(partition);
  }

  /**
   * The last entry of each record, and the millisecond in which the broker got it.
   *
   * @throws IllegalStateException if the broker gives nothing for a minute
   */
  TreeMap<Long, Long> times() {
    TreeMap<Long, Long> times = new TreeMap<>();
    long end = end();
    consumer.seek(partition, 0);
    int idle = 0;
    while (consumer.position(partition) < end) {
      int before = times.size();
      for (ConsumerRecord<byte[], byte[]> each : consumer.poll(POLL)) {
        times.put(last(each), each.timestamp());
      }
      idle = times.size() > before ? 0 : idle + 1;
      if (idle > IDLE_POLLS) {
        throw new IllegalStateException("the broker does not give the rest of " + partition);
      }
    }
    return times;
  }

  /** A record without our headers is the entry that its place says. */
  private static long last(ConsumerRecord<byte[], byte[]> record) {
    for (String name : List.of(EntryHeaders.SEQUENCE, EntryHeaders.FRAME)) {
      Header number = record.headers().lastHeader(name);
      if (number != null) {
        return Long.parseLong(new String(number.value(), UTF_8));
      }
    }
    return record.offset() + 1;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
