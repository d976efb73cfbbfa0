package io.picsou.baseline.kafka;

import io.picsou.common.Timer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Finds the last entry in a partition, after which its producer resumes. */
final class PublishedEnd {
  private static final Duration POLL = Duration.ofMillis(200);

  private PublishedEnd() {}

  /**
   * Returns the encoded entry of the partition's last record, if it has ever had one. A batch of a
   * killed producer may still be in flight. The next producer then publishes those entries again,
   * and the consumers drop the duplicates.
   *
   * @throws ShimException if the record was deleted or is invalid, or Kafka does not respond in
   *     time
   */
  static Optional<ByteBuffer> lastEntry(
      Consumer<byte[], ByteBuffer> consumer, TopicPartition partition, Duration timeout) {
    consumer.assign(List.of(partition));
    long end = consumer.endOffsets(List.of(partition), timeout).get(partition);
    if (end == 0) {
      return Optional.empty();
    }
    if (consumer.beginningOffsets(List.of(partition), timeout).get(partition) == end) {
      throw new ShimException(
          ("the records of %s are gone, so the position to resume from is unknown: set"
                      + " retention.ms=-1 and")
                  .formatted(partition)
              + " begin with a new topic");
    }
    consumer.seek(partition, end - 1);
    ConsumerRecord<byte[], ByteBuffer> record = last(consumer, partition, timeout);
    RecordEntry.verify(record);
    return Optional.of(record.value().slice());
  }

  private static ConsumerRecord<byte[], ByteBuffer> last(
      Consumer<byte[], ByteBuffer> consumer, TopicPartition partition, Duration timeout) {
    Timer deadline = Timer.start(timeout);
    while (!deadline.isExpired()) {
      List<ConsumerRecord<byte[], ByteBuffer>> records = consumer.poll(POLL).records(partition);
      if (!records.isEmpty()) {
        return records.get(records.size() - 1);
      }
    }
    throw new ShimException(
        "the last record of %s did not come within %s ms (%s)"
            .formatted(partition, timeout.toMillis(), CommonSettings.UNREACHABLE));
  }
}
