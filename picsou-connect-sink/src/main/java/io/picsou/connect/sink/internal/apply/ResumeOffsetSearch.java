package io.picsou.connect.sink.internal.apply;

import io.picsou.connect.sink.internal.topic.OffsetIndex;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Finds the offset at which to resume for a target that is behind the consumer's position.
 *
 * <p>The offset cannot be computed from the sequence number, because transaction markers use
 * offsets, and records may repeat. The search therefore seeks repeatedly, and the first record
 * after each seek shows how much further back to go. Not thread-safe.
 */
public final class ResumeOffsetSearch {
  /** The search times out if no record arrives for this long after a seek. */
  public static final Duration NO_RECORDS_TIMEOUT = Duration.ofSeconds(30);

  /** The distance of the first seek on an idle partition. */
  private static final long FIRST_STEP = 8;

  private final OffsetIndex index = new OffsetIndex();
  private final int overlap;
  private long offsetsPerEntry = 1;
  private long step = FIRST_STEP;
  private boolean searchedFarEnough;
  private boolean sequenceOffsets;

  /** True once a record has proved that the target lacks earlier entries. */
  private boolean targetIsBehind;

  /** The entry that was last searched for. */
  private long wanted;

  private boolean seeking;
  private long seekNanos;

  /** When a record last arrived, or the partition was last paused. */
  private long lastRecordNanos;

  /** Identifies the first record after the last seek. It is null until that record arrives. */
  private String firstRecord;

  private long firstSequence;
  private long firstOffset;
  private boolean firstBeginsLog;

  /**
   * Whether records since the last seek were applied. A wiped target may need a snapshot among
   * them.
   */
  private boolean consumed;

  private long previousOffset = Long.MAX_VALUE;

  /**
   * @param overlap how many entries before the needed one a seek aims at, for a target that
   *     compares them
   */
  public ResumeOffsetSearch(int overlap) {
    this.overlap = overlap;
  }

  /** Adds the record to the offset index, and remembers it if it is the first after a seek. */
  public void observe(Frame entries, SinkRecord record) {
    index.add(entries.last(), record.kafkaOffset());
    if (firstRecord == null) {
      firstRecord = RecordDecoder.describe(record);
      firstSequence = entries.first();
      firstOffset = record.kafkaOffset();
      firstBeginsLog = TopicLog.beginsTrimmedLog(entries, record);
    }
  }

  /**
   * Returns true if no record has arrived for long enough to assume the end of the topic. One empty
   * batch does not prove that: the worker may have read other partitions, or be waiting for a
   * broker.
   *
   * @param active whether a record has arrived, or the partition is paused
   */
  public boolean isAtEnd(boolean active, long nowNanos) {
    if (active) {
      lastRecordNanos = nowNanos;
    }
    return nowNanos - lastRecordNanos >= TopicLog.END_OF_TOPIC_TIMEOUT.toNanos();
  }

  /** Records that offsets follow sequence numbers, so that one seek finds any entry. */
  public void useSequenceOffsets() {
    sequenceOffsets = true;
  }

  /** Ends the search, because the target can apply the next record. */
  public void reset() {
    consumed = true;
    offsetsPerEntry = 1;
    searchedFarEnough = false;
    targetIsBehind = false;
    seeking = false;
    previousOffset = Long.MAX_VALUE;
  }

  /**
   * Returns the next offset to seek to in search of an entry, or nothing if the topic no longer has
   * the entry. It requires that a record has arrived.
   */
  public OptionalLong nextOffset(long entry, long nowNanos) {
    wanted = entry;
    if (!consumed && firstSequence > wanted && (searchedFarEnough || firstOffset == 0)) {
      return OptionalLong.empty();
    }
    long offset =
        firstOffset >= previousOffset
            ? 0
            : index.offsetAtOrBefore(
                index.covers(wanted) ? wanted : wanted - overlap, offsetsPerEntry);
    searchedFarEnough = offset == 0 || index.covers(wanted);
    previousOffset = firstOffset;
    offsetsPerEntry *= 2;
    targetIsBehind = true;
    return seek(offset, nowNanos);
  }

  /** Names the missing entries and the remedy, after {@link #nextOffset} has returned nothing. */
  public String describeGap(String topic) {
    String remedy =
        firstBeginsLog
            ? "The source's log was trimmed. Replace the target with a copy of the log's directory, and restart the task."
            : "Restore a newer state of the target; or delete the topic and reset the offsets of the"
                + " source connector that writes it, so that all entries come again. For a pair, run"
                + " picsou connect start --replace instead.";
    return ("%s is entry %d, but the target needs entry %d next: entries %d to %d are no longer in"
            + " topic %s. %s")
        .formatted(firstRecord, firstSequence, wanted, wanted, firstSequence - 1, topic, remedy);
  }

  /**
   * Returns an offset to seek to on an idle partition, in order to get any record and its sequence
   * number. Each call goes further back.
   *
   * @return the offset, or nothing if there is no reason to seek further back
   */
  public OptionalLong rewindIdle(long position, long applied, long nowNanos) {
    if (searchedFarEnough || targetIsBehind) {
      return OptionalLong.empty();
    }
    long offset =
        sequenceOffsets
            ? Math.max(0, Math.min(applied - overlap, position))
            : Math.max(0, position - step);
    step *= 4;
    searchedFarEnough = sequenceOffsets || offset == 0;
    return seek(offset, nowNanos);
  }

  private OptionalLong seek(long offset, long nowNanos) {
    consumed = false;
    firstRecord = null;
    seeking = true;
    seekNanos = nowNanos;
    return OptionalLong.of(offset);
  }

  /**
   * Returns true if the target needs records, but none has arrived since the last seek for too
   * long.
   */
  public boolean hasTimedOut(long applied, long nowNanos) {
    return seeking
        && firstRecord == null
        && (targetIsBehind || applied == 0)
        && nowNanos - seekNanos >= NO_RECORDS_TIMEOUT.toNanos();
  }
}
