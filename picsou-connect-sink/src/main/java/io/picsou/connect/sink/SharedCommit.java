package io.picsou.connect.sink;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Merges the offsets of several tasks into the worker's single commit.
 *
 * <p>If any partition has an offset, the worker commits the other partitions too, at the position
 * of their last seek. Entries before that position may not be durable yet. The result therefore
 * contains either all partitions or none. Only the worker's thread uses this class.
 */
final class SharedCommit {
  private final Map<TopicPartition, OffsetAndMetadata> known = new HashMap<>();
  private boolean isDeferred;

  /** Records the offset at which reading began. Later calls for the partition have no effect. */
  void startsAt(TopicPartition partition, long offset) {
    known.putIfAbsent(partition, new OffsetAndMetadata(offset));
  }

  /** Returns the offset that is committed for a partition unless its task returns another. */
  Optional<Long> offset(TopicPartition partition) {
    return Optional.ofNullable(known.get(partition)).map(OffsetAndMetadata::offset);
  }

  /** Forgets a revoked partition. */
  void forget(TopicPartition partition) {
    known.remove(partition);
  }

  /**
   * Returns the offsets to commit.
   *
   * @param safe the offsets that the tasks returned; partitions may be missing
   * @param current the consumer's positions
   */
  Map<TopicPartition, OffsetAndMetadata> complete(
      Map<TopicPartition, OffsetAndMetadata> safe, Map<TopicPartition, OffsetAndMetadata> current) {
    isDeferred = false;
    known.putAll(safe);
    if (safe.isEmpty()) {
      return safe;
    }
    Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(known);
    all.keySet().retainAll(current.keySet());
    // The worker rejects an offset that is ahead of its consumer, which happens during a replay.
    isDeferred =
        all.entrySet().stream()
            .anyMatch(each -> each.getValue().offset() > current.get(each.getKey()).offset());
    return isDeferred ? Map.of() : all;
  }

  /** Returns true if the last commit had to be skipped and should be requested again. */
  boolean isDeferred() {
    return isDeferred;
  }
}
