package io.picsou.connect.sink.internal.partition;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What to commit, if several tasks share the worker's one. Once some partition has an offset, the
 * worker commits the others as well: at the place that it was last sent to, and there may be
 * entries before that which are not safe. So either all partitions have an offset, or none. Used by
 * the worker's thread alone.
 */
final class SharedCommit {
  private final Map<TopicPartition, OffsetAndMetadata> known = new HashMap<>();
  private boolean isPutOff;

  /** The worker reads a partition from an offset on, unless that was told before. */
  void startsAt(TopicPartition partition, long offset) {
    known.putIfAbsent(partition, new OffsetAndMetadata(offset));
  }

  /** The partition goes elsewhere. */
  void forget(TopicPartition partition) {
    known.remove(partition);
  }

  /**
   * What to commit.
   *
   * @param safe what the tasks say, of which some may say nothing
   * @param current up to where the worker has read
   */
  Map<TopicPartition, OffsetAndMetadata> complete(
      Map<TopicPartition, OffsetAndMetadata> safe, Map<TopicPartition, OffsetAndMetadata> current) {
    isPutOff = false;
    known.putAll(safe);
    if (safe.isEmpty()) {
      return safe;
    }
    Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(known);
    all.keySet().retainAll(current.keySet());
    // The worker takes no offset that is ahead of it, as while it reads old entries.
    isPutOff =
        all.entrySet().stream()
            .anyMatch(each -> each.getValue().offset() > current.get(each.getKey()).offset());
    return isPutOff ? Map.of() : all;
  }

  /** Whether there was something to commit, but not yet. */
  boolean isPutOff() {
    return isPutOff;
  }
}
