package io.picsou.connect.sink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Joins consecutive full polls into one batch. On a compressed topic, only a small {@code
 * max.poll.records} limits the memory of a poll, but links and targets need large batches. Only the
 * worker's thread uses this class.
 */
final class PollBuffer {
  static final String POLL_RECORDS = "consumer.override.max.poll.records";
  private static final int MAX_RECORDS = 5_000;
  private static final long MAX_BYTES = 4 << 20;

  /** Small polls can all be full at a rate that would take seconds to fill a batch. */
  static final Duration MAX_AGE = Duration.ofMillis(100);

  private final int pollRecords;
  private final List<SinkRecord> held = new ArrayList<>();
  private long heldBytes;
  private long heldSinceNanos;

  PollBuffer(Map<String, String> settings) {
    String limit = settings.getOrDefault(POLL_RECORDS, "").strip();
    pollRecords = limit.matches("[1-9]\\d{0,8}") ? Integer.parseInt(limit) : MAX_RECORDS;
  }

  /**
   * Keeps a poll and returns true if more records are likely to wait, and the batch is neither full
   * nor due.
   */
  boolean hold(Collection<SinkRecord> poll, long nowNanos) {
    if (held.isEmpty()) {
      heldSinceNanos = nowNanos;
    }
    if (nowNanos - heldSinceNanos >= MAX_AGE.toNanos()
        || poll.size() < pollRecords
        || held.size() + poll.size() >= MAX_RECORDS) {
      return false;
    }
    long bytes = heldBytes + bytes(poll);
    if (bytes >= MAX_BYTES) {
      return false;
    }
    held.addAll(poll);
    heldBytes = bytes;
    return true;
  }

  /**
   * Returns the batch that ends with a poll. The earlier records stay until {@link #clear}, because
   * the worker redelivers only the last poll after a failure.
   */
  List<SinkRecord> followedBy(Collection<SinkRecord> poll) {
    List<SinkRecord> batch = new ArrayList<>(held);
    batch.addAll(poll);
    return batch;
  }

  /** Moves the worker's positions back to the first records that are held. */
  Map<TopicPartition, OffsetAndMetadata> positionsBefore(
      Map<TopicPartition, OffsetAndMetadata> current) {
    Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>(current);
    for (SinkRecord record : held) {
      long offset = record.originalKafkaOffset();
      positions.computeIfPresent(
          origin(record),
          (partition, position) ->
              position.offset() > offset ? new OffsetAndMetadata(offset) : position);
    }
    return positions;
  }

  /** Drops the records of a revoked partition. */
  void forget(TopicPartition partition) {
    held.removeIf(record -> origin(record).equals(partition));
    heldBytes = bytes(held);
  }

  void clear() {
    held.clear();
    heldBytes = 0;
  }

  /** Returns the partition from which a record was read, before any transformation. */
  static TopicPartition origin(SinkRecord record) {
    return new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
  }

  private static long bytes(Collection<SinkRecord> records) {
    return records.stream()
        .mapToLong(record -> record.value() instanceof byte[] value ? value.length : 0)
        .sum();
  }
}
