package io.picsou.connect.sink.topic;

import io.picsou.core.entry.EntryHeaders;
import io.picsou.core.entry.Frame;
import io.picsou.core.entry.Frames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * The entries that a {@link PartitionCursor} has found. It drops repeats, joins the others into
 * frames, queues the frames, and maps sequence numbers to offsets to commit.
 *
 * <p>The queue holds at most one of the worker's batches, provided that the task pauses the
 * partition while frames are queued.
 */
public final class TopicLog {
  /**
   * The largest frame that is built by copying. For larger ones, copying costs more than it saves.
   */
  static final int MAX_COPIED_BYTES = 64 << 10;

  private final int frameBytes;
  private final boolean queuesRepeats;
  private final ArrayDeque<Frame> queue = new ArrayDeque<>();
  private final List<Frame> parts = new ArrayList<>();
  private final CommitOffsets offsets = new CommitOffsets();
  private long partsBytes;

  /** True if the parts are adjacent in memory, so that joining them needs no copy. */
  private boolean contiguous;

  private long last = -1;

  /** The highest entry that has left the queue. */
  private long removed;

  /**
   * @param frameBytes the target size of a frame; the entries of one record are never split
   */
  public TopicLog(int frameBytes) {
    this(frameBytes, false);
  }

  /**
   * @param queuesRepeats whether entries that were already read are queued again, for a destination
   *     that compares them
   */
  public TopicLog(int frameBytes, boolean queuesRepeats) {
    this.frameBytes = frameBytes;
    this.queuesRepeats = queuesRepeats;
  }

  /** Treats the entries up to this one as read. */
  public void startAfter(long sequence) {
    last = sequence;
  }

  /** Like {@link #startAfter(long)}, for an entry whose record has a known offset. */
  public void startAfter(long sequence, long offset) {
    startAfter(sequence);
    offsets.add(sequence, offset);
  }

  /** Returns the sequence number of the last entry read, or -1. */
  public long last() {
    return last;
  }

  /**
   * Returns the first entry that the destination has not accepted. It requires that a record has
   * arrived.
   */
  public long next() {
    return queue.isEmpty() ? last + 1 : Math.max(removed + 1, queue.peek().first());
  }

  /**
   * Appends the entries of a record that the cursor has accepted, and by default skips those that
   * were already read.
   */
  public void append(Frame entries, SinkRecord record) {
    long sequence = entries.first();
    if (queuesRepeats && sequence <= last) {
      addPart(entries.slice(sequence, Math.min(last, entries.last())));
    }
    if (entries.last() > last) {
      offsets.add(entries.last(), record.originalKafkaOffset());
      addPart(entries.slice(Math.max(sequence, last + 1), entries.last()));
      last = entries.last();
    }
  }

  private void addPart(Frame entries) {
    if (!parts.isEmpty() && parts.get(parts.size() - 1).last() + 1 != entries.first()) {
      endFrame();
    }
    contiguous = parts.isEmpty() || (contiguous && parts.get(parts.size() - 1).adjoins(entries));
    int limit = contiguous ? frameBytes : Math.min(MAX_COPIED_BYTES, frameBytes);
    if (partsBytes + entries.sizeBytes() > limit || entries.isStart()) { // a frame has no gap
      endFrame();
      contiguous = true;
    }
    parts.add(entries);
    partsBytes += entries.sizeBytes();
  }

  /**
   * Returns the sequence number of the entry that precedes a record in the log. If the record has a
   * gap header, that is the last entry before the gap.
   *
   * @throws ConnectException if the gap header is invalid
   */
  public static long precedingSequence(Frame entries, SinkRecord record) {
    Header gap = record.headers().lastWithName(EntryHeaders.GAP);
    if (gap == null || beginsTrimmedLog(entries, record)) {
      return entries.first() - 1;
    }
    String value = String.valueOf(gap.value()); // header converters may make it a number
    if (value.matches("\\d{1,18}") && Long.parseLong(value) < entries.first()) {
      return Long.parseLong(value);
    }
    throw new InvalidRecordException(
        "%s has %s=%s, which is no entry before %s. Check the setting header.converter."
            .formatted(RecordDecoder.describe(record), EntryHeaders.GAP, value, entries.first()));
  }

  /**
   * Returns whether a record's source began with it, because all earlier entries were deleted, and
   * no snapshot replaces them. Only a target that has those entries can use it.
   */
  public static boolean beginsTrimmedLog(Frame entries, SinkRecord record) {
    Header gap = record.headers().lastWithName(EntryHeaders.GAP);
    return gap != null && String.valueOf(gap.value()).equals("0") && !entries.isStart();
  }

  /**
   * Joins the collected parts into a frame and queues it. Call it after the last record of a batch.
   */
  public void endFrame() {
    if (!parts.isEmpty()) {
      queue.add(Frames.join(parts));
      parts.clear();
      partsBytes = 0;
    }
  }

  /** Returns the next queued frame without removing it, or null. */
  public Frame peek() {
    return queue.peek();
  }

  /** Removes the next frame, after the destination has accepted it. */
  public void remove() {
    removed = Math.max(removed, queue.remove().last());
  }

  /**
   * Returns the offset to commit when all entries up to the sequence number are durable, or an
   * empty map if there is none yet. The argument must never decrease between calls.
   */
  public Map<TopicPartition, OffsetAndMetadata> offsetsToCommit(
      TopicPartition partition, long sequence) {
    long offset = offsets.offsetAfter(sequence);
    return offset < 0 ? Map.of() : Map.of(partition, new OffsetAndMetadata(offset));
  }
}
