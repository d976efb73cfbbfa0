package io.picsou.connect.sink.internal.apply;

import io.picsou.connect.sink.internal.topic.OffsetIndex;
import io.picsou.connect.sink.internal.topic.RecordDecoder;
import io.picsou.connect.sink.internal.topic.TopicLog;
import io.picsou.core.entry.Frame;
import java.time.Duration;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Finds where in the topic a target goes on that has fewer entries than the worker's position
 * supposes. Offsets and sequences differ: the end of a transaction takes up an offset, and records
 * may repeat. So each record that comes tells how far back to go next. Not thread-safe.
 */
public final class ResumeOffsetSearch {
  /** How long no record may come from a place in the topic before the search counts as in vain. */
  public static final Duration SILENCE = Duration.ofSeconds(30);

  public static final long NOWHERE = -1;

  /** How far back the first look for any record goes. */
  private static final long FIRST_STEP = 8;

  private final OffsetIndex index = new OffsetIndex();
  private long spread = 1;
  private long step = FIRST_STEP;
  private boolean furthest;

  /** Whether the target surely lacks an entry that was in the topic. */
  private boolean certain;

  private boolean sought;
  private long soughtNanos;

  /** When the last record came, or could not come. */
  private long recordNanos;

  /** The first record since the worker's position was set. */
  private String place;

  private long firstSequence;
  private long firstOffset;
  private long previousOffset = Long.MAX_VALUE;

  /** Learns where entries are. */
  public void saw(Frame entries, SinkRecord record) {
    index.add(entries.first(), record.kafkaOffset());
    if (place == null) {
      place = RecordDecoder.place(record);
      firstSequence = entries.first();
      firstOffset = record.kafkaOffset();
    }
  }

  /**
   * Whether the topic has no more records. A single call without any does not tell that: the worker
   * may have read other partitions, or wait for a broker.
   *
   * @param goesOn whether a record has come, or could not come
   */
  public boolean isAtEnd(boolean goesOn, long nowNanos) {
    if (goesOn) {
      recordNanos = nowNanos;
    }
    return nowNanos - recordNanos >= TopicLog.END_OF_TOPIC_TIMEOUT.toNanos();
  }

  /** The log goes on where the target is; a later search starts anew. */
  public void found() {
    spread = 1;
    furthest = false;
    certain = false;
    sought = false;
    previousOffset = Long.MAX_VALUE;
  }

  /**
   * The offset to read from next in search of an entry, after a record has come.
   *
   * @throws ConnectException if the topic does not have the entry any more
   */
  public long before(long wanted, String topic, long nowNanos) {
    if (firstSequence > wanted && (furthest || firstOffset == 0)) {
      throw new ConnectException(
          "%s is entry %d, but the target needs entry %d next: entries %d to %d are no longer in"
                  .formatted(place, firstSequence, wanted, wanted, firstSequence - 1)
              + " topic %s. Restore a newer state of the target; or delete the topic and reset the"
                  .formatted(topic)
              + " offsets of the source connector that writes it, so that all entries come again.");
    }
    long offset = firstOffset >= previousOffset ? 0 : index.before(wanted, spread);
    furthest = offset == 0 || index.reaches(wanted);
    previousOffset = firstOffset;
    spread *= 2;
    certain = true;
    return seek(offset, nowNanos);
  }

  /**
   * An offset before the worker's position, while no record has come: one from there tells where
   * the log is. Each call goes further back.
   *
   * @return {@link #NOWHERE} if there is nothing further back
   */
  public long lookBack(long position, long nowNanos) {
    if (furthest || certain) {
      return NOWHERE;
    }
    long offset = Math.max(0, position - step);
    step *= 4;
    furthest = offset == 0;
    return seek(offset, nowNanos);
  }

  private long seek(long offset, long nowNanos) {
    place = null;
    sought = true;
    soughtNanos = nowNanos;
    return offset;
  }

  /** Whether records that a target needs do not come though they are asked for. */
  public boolean inVain(long applied, long nowNanos) {
    return sought
        && place == null
        && (certain || applied == 0)
        && nowNanos - soughtNanos >= SILENCE.toNanos();
  }
}
