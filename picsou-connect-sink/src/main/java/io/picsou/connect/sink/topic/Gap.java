package io.picsou.connect.sink.topic;

import org.apache.kafka.common.TopicPartition;

/**
 * Entries that a {@link PartitionCursor} has not found. Immutable.
 *
 * @param first the first missing entry
 * @param end the lowest later entry in the partition
 * @param offset the offset of that entry's record
 */
public record Gap(TopicPartition partition, Kind kind, long first, long end, long offset) {
  /** What an operator can do about entries that a topic lacks. */
  public static final String REMEDY =
      "For a pair, run picsou connect start. For a log file, fill the copy from another replica, as"
          + " docs/troubleshooting.md#fill-a-copy describes. For other logs, have the source write a snapshot, or"
          + " see docs/troubleshooting.md#rewrite-a-topic.";

  /** What precedes the gap in the partition. */
  public enum Kind {
    /**
     * Earlier entries precede it, so Kafka has lost or rejected records, or the worker drops them.
     */
    HOLE,
    /** No entry precedes it, as after retention. */
    EXPIRED,
    /** The source began after it, because its log was trimmed. */
    TRIMMED
  }

  /** Whether any entry of a range is missing. */
  public boolean overlaps(long from, long to) {
    return from < end && to >= first;
  }

  /** Names the missing entries and the remedy. */
  public String describe() {
    String record = "Record %s@%s is entry %s".formatted(partition, offset, end);
    if (kind == Kind.HOLE) {
      return ("%s, but entry %s belongs there: entries are missing in the topic. %s The topic must not be compacted,"
              + " and the settings transforms and errors.tolerance must not drop its records.")
          .formatted(record, first, REMEDY);
    }
    String remedy =
        kind == Kind.TRIMMED
            ? "The source's log was trimmed, so a target that lacks them must be filled with a copy of the log's directory, as"
                + " docs/troubleshooting.md#fill-a-copy describes."
            : REMEDY + " You can also restore a newer state of the target.";
    return "%s, but the target needs entry %s next: entries %2$s to %s are no longer in topic %s. %s"
        .formatted(record, first, end - 1, partition.topic(), remedy);
  }
}
