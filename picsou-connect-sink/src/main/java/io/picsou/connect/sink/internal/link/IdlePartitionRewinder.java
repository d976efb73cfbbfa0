package io.picsou.connect.sink.internal.link;

import io.picsou.connect.sink.internal.topic.KnownPosition;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Seeks backwards on an idle partition until a record arrives. The task needs that record's
 * sequence number to open the link. Without this, a sender that starts while the topic is idle
 * could not serve receivers that are behind.
 */
public final class IdlePartitionRewinder {
  /**
   * The distance of the first seek. It is more than 1, because transaction markers use offsets too.
   */
  private static final long FIRST_STEP = 8;

  private static final long MAX_STEP = 1 << 20;

  private Map<TopicPartition, OffsetAndMetadata> positions = Map.of();
  private long step = FIRST_STEP;
  private long initialOffset;

  /**
   * Stores the consumer's positions, without seeking yet. The worker also reports them just before
   * it revokes a partition, and it fails on a seek in a partition that it no longer has.
   */
  public void setPositions(Map<TopicPartition, OffsetAndMetadata> current) {
    positions = current;
  }

  /** Returns the last entry before the position, or 0 if only a record can tell. */
  public long knownSequence() {
    return KnownPosition.of(positions).map(KnownPosition::sequence).orElse(0L);
  }

  /** Seeks backwards from the stored positions, four times as far as the previous time. */
  public void rewind(SinkTaskContext context) {
    positions.forEach(
        (partition, position) -> {
          initialOffset = Math.max(initialOffset, position.offset());
          if (position.offset() > 0 && step <= MAX_STEP) {
            context.offset(partition, Math.max(0, position.offset() - step));
            step *= 4;
          }
        });
    positions = Map.of();
  }

  /** Drops offsets that do not exceed the initial position, because they are already committed. */
  public Map<TopicPartition, OffsetAndMetadata> withoutCommitted(
      Map<TopicPartition, OffsetAndMetadata> offsets) {
    return offsets.values().stream().allMatch(each -> each.offset() > initialOffset)
        ? offsets
        : Map.of();
  }
}
