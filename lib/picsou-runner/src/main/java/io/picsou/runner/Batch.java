package io.picsou.runner;

import io.picsou.core.entry.Frame;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Consecutive records of one topic, both as source records and as sink records.
 *
 * @param first the topic offset after the previous batch; no record has a lower one
 * @param sent the records as the source task created them
 * @param records the records as sink tasks receive them
 * @param bytes their approximate size in memory
 */
record Batch(
    Topic topic, long first, List<SourceRecord> sent, List<SinkRecord> records, long bytes) {
  private static final int RECORD_OVERHEAD = 256;

  static Batch of(Topic topic, long first, List<SourceRecord> sent, long bytes) {
    List<SinkRecord> records = new ArrayList<>(sent.size());
    long offset = first;
    for (SourceRecord record : sent) {
      offset = topic.offsetOf(record, offset);
      records.add(
          new SinkRecord(
              topic.name(),
              Topic.PARTITION,
              record.keySchema(),
              record.key(),
              record.valueSchema(),
              record.value(),
              offset++,
              record.timestamp(),
              TimestampType.CREATE_TIME,
              record.headers()));
    }
    return new Batch(topic, first, sent, records, bytes);
  }

  /** Estimates the size of records in memory. */
  static long bytes(List<? extends ConnectRecord<?>> records) {
    long bytes = 0;
    for (ConnectRecord<?> record : records) {
      bytes += RECORD_OVERHEAD + bytes(record.key()) + bytes(record.value());
    }
    return bytes;
  }

  private static long bytes(Object value) {
    if (value instanceof byte[] array) {
      return array.length;
    }
    if (value instanceof Frame frame) {
      return frame.sizeBytes();
    }
    return value instanceof CharSequence text ? text.length() : 0;
  }

  /** Returns the position from which the source reads the records after this batch. */
  ReplayIndex.Position endPosition() {
    return positionAfter(sent.size());
  }

  /** Returns the position after a number of records, which is at least 1. */
  ReplayIndex.Position positionAfter(int count) {
    return ReplayIndex.Position.after(sent.get(count - 1), offsetAfter(count));
  }

  /** The offset after the last record. */
  long end() {
    return offsetAfter(records.size());
  }

  /** Returns the offset after a number of records. */
  long offsetAfter(int count) {
    return count == 0 ? first : records.get(count - 1).kafkaOffset() + 1;
  }

  /** Returns the records from one offset up to but excluding another. */
  List<SinkRecord> between(long from, long to) {
    return records.subList(countBefore(from), countBefore(Math.max(from, to)));
  }

  /** Returns the number of records with a lower offset. */
  int countBefore(long offset) {
    int low = 0;
    for (int high = records.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (records.get(middle).kafkaOffset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
