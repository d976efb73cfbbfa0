package io.picsou.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads when the broker appended each entry to a topic. Every partition holds a copy of the same
 * log, and an entry counts only when all partitions have it. Not thread-safe.
 */
final class TopicTimestamps implements AutoCloseable {
  private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final List<TopicPartition> partitions;

  TopicTimestamps(String bootstrap, String topic, int partitionCount) {
    // The consumer prefetches at the end of a partition, which delays its next request.
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "max.partition.fetch.bytes",
            16 << 20,
            "fetch.max.wait.ms",
            10);
    this.partitions =
        IntStream.range(0, partitionCount).mapToObj(i -> new TopicPartition(topic, i)).toList();
    this.consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Returns the last sequence that all partitions have, or 0 if one of them is empty. */
  long lastSequence() {
    return partitions.stream().mapToLong(this::lastSequence).min().orElseThrow();
  }

  private long lastSequence(TopicPartition partition) {
    long end = assign(partition);
    if (end == 0) {
      return 0;
    }
    consumer.seek(partition, end - 1);
    List<ConsumerRecord<byte[], byte[]>> records = poll(partition);
    return sequenceOf(records.get(records.size() - 1));
  }

  /**
   * Maps the last sequence of each record to the millisecond since which all partitions have it.
   */
  NavigableMap<Long, Long> appendTimes() {
    return latest(partitions.stream().map(this::appendTimes).toList());
  }

  private NavigableMap<Long, Long> appendTimes(TopicPartition partition) {
    NavigableMap<Long, Long> times = new TreeMap<>();
    long end = assign(partition);
    consumer.seek(partition, 0);
    while (consumer.position(partition) < end) {
      for (ConsumerRecord<byte[], byte[]> record : poll(partition)) {
        times.putIfAbsent(sequenceOf(record), record.timestamp());
      }
    }
    return times;
  }

  /**
   * Combines the append times of complete copies of a log, whose packed records may end at
   * different sequences.
   */
  static NavigableMap<Long, Long> latest(List<NavigableMap<Long, Long>> copies) {
    NavigableMap<Long, Long> latest = new TreeMap<>();
    copies.forEach(latest::putAll);
    for (NavigableMap<Long, Long> copy : copies) {
      latest.replaceAll(
          (sequence, millis) -> Math.max(millis, copy.ceilingEntry(sequence).getValue()));
    }
    return latest;
  }

  /** Switches the consumer to a partition, and returns the partition's end offset. */
  private long assign(TopicPartition partition) {
    consumer.assign(List.of(partition));
    return consumer.endOffsets(List.of(partition)).get(partition);
  }

  private List<ConsumerRecord<byte[], byte[]>> poll(TopicPartition partition) {
    List<ConsumerRecord<byte[], byte[]>> records = consumer.poll(POLL_TIMEOUT).records(partition);
    if (records.isEmpty()) {
      throw new IllegalStateException("timed out reading " + partition);
    }
    return records;
  }

  /** MirrorMaker 2's records have no Picsou headers, so their offsets number them. */
  private static long sequenceOf(ConsumerRecord<byte[], byte[]> record) {
    for (String name : List.of(EntryHeaders.SEQUENCE, EntryHeaders.FRAME)) {
      Header sequence = record.headers().lastHeader(name);
      if (sequence != null) {
        return Long.parseLong(new String(sequence.value(), UTF_8));
      }
    }
    return record.offset() + 1;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
