package io.picsou.lab.bench.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.core.entry.EntryHeaders;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads when the broker appended each entry to a topic. With Picsou, every partition holds a copy
 * of the same log, and an entry counts only when all partitions have it. MirrorMaker 2's partitions
 * share the log, and their entries are numbered in the order of their arrival. Not thread-safe.
 */
final class TopicTimestamps implements AutoCloseable {
  private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final List<TopicPartition> partitions;
  private final boolean copies;
  private final boolean packed;

  TopicTimestamps(Replicator system, String bootstrap, String topic, int partitionCount) {
    this.copies = system.hasPicsouRecords();
    this.packed = system.isPacked();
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

  /**
   * Returns {@link #lastSequence}, or the number of records while that is below the goal. Reading
   * records during a measurement would take CPU time from only one of the systems.
   */
  long progress(long goal) {
    long records =
        copies && !packed ? Collections.min(consumer.endOffsets(partitions).values()) : goal;
    return records < goal ? records : lastSequence();
  }

  /** Returns the number of entries that have arrived. */
  long lastSequence() {
    if (!copies) {
      return consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
    }
    return partitions.stream()
        .mapToLong(partition -> lastRecord(partition).map(TopicTimestamps::sequenceOf).orElse(0L))
        .min()
        .orElseThrow();
  }

  /** Returns the millisecond of the last append to any partition. */
  long lastAppendMillis() {
    return partitions.stream()
        .flatMap(partition -> lastRecord(partition).stream())
        .mapToLong(ConsumerRecord::timestamp)
        .max()
        .orElseThrow();
  }

  private Optional<ConsumerRecord<byte[], byte[]>> lastRecord(TopicPartition partition) {
    long end = assign(partition);
    if (end == 0) {
      return Optional.empty();
    }
    consumer.seek(partition, end - 1);
    List<ConsumerRecord<byte[], byte[]>> records = poll(partition);
    return Optional.of(records.get(records.size() - 1));
  }

  /** Maps the last sequence of each record to the millisecond at which it arrived. */
  NavigableMap<Long, Long> appendTimes() {
    List<NavigableMap<Long, Long>> times = partitions.stream().map(this::appendTimes).toList();
    return copies ? latest(times) : inOrderOfArrival(times);
  }

  /** Combines the append times of partitions that share a log. */
  static NavigableMap<Long, Long> inOrderOfArrival(List<NavigableMap<Long, Long>> shares) {
    NavigableMap<Long, Long> all = new TreeMap<>();
    shares.stream()
        .flatMap(share -> share.values().stream())
        .sorted()
        .forEachOrdered(millis -> all.put(all.size() + 1L, millis));
    return all;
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
