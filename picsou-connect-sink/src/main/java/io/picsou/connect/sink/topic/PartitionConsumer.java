package io.picsou.connect.sink.topic;

import io.picsou.etcd.replication.records.DrainReport;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * The worker's consumer, as the task of one partition sees it. A task cannot create another one,
 * because it lacks the worker's credentials, so all its {@link PartitionCursor}s share this one and
 * what it has learned.
 *
 * <p>A seek reaches the worker only with {@link #endPut}. After a retriable failure, the worker
 * delivers the same batch again, which must not count as the result of that seek. Only the worker's
 * thread uses this class.
 */
public final class PartitionConsumer {
  /**
   * Without the consumer's metrics, two fetches that are this far apart must end at the same
   * record.
   */
  public static final Duration UNMEASURED_PERIOD = Duration.ofSeconds(5);

  /**
   * The first seek on an idle partition goes back further than 1, because transaction markers use
   * offsets too.
   */
  private static final long FIRST_IDLE_STEP = 8;

  private static final long MAX_IDLE_STEP = 1 << 20;
  private static final long NONE = -1;

  final OffsetIndex index = new OffsetIndex();
  private final LongSupplier nanoTime;
  private final TopicPartition partition;
  private final SinkTaskContext context;
  private final RecordFilter filter;
  private final ConsumerLag metrics;
  private final PartitionEnd end = new PartitionEnd();

  private long pendingSeek = NONE;

  /** When the first seek since the last entry was requested, or null. */
  private Long unansweredSinceNanos;

  private long highest;
  private long highestOffset = NONE;
  private boolean isOrdered;

  /** The position that the worker has reported since the last batch, while no entry has arrived. */
  private long idlePosition;

  private long idleStep = FIRST_IDLE_STEP;

  /**
   * The last record so far, when it first arrived, and whether it was requested again a period
   * later.
   */
  private long lastOffset = NONE;

  private long lastOffsetNanos;
  private boolean rechecksLastOffset;

  public PartitionConsumer(
      TopicPartition partition,
      SinkTaskContext context,
      RecordFilter filter,
      ConsumerLag metrics,
      LongSupplier nanoTime) {
    this.partition = partition;
    this.context = context;
    this.filter = filter;
    this.metrics = metrics;
    this.nanoTime = nanoTime;
  }

  public TopicPartition partition() {
    return partition;
  }

  /**
   * Returns the records of a batch that belong to the log. There are none while a seek is pending.
   */
  public Collection<SinkRecord> beginPut(Collection<SinkRecord> batch) {
    if (isSeeking()) {
      return List.of();
    }
    long offset = lastOffset;
    for (SinkRecord record : batch) {
      offset = record.originalKafkaOffset();
      end.onRecord(offset);
    }
    if (offset != lastOffset) {
      lastOffset = offset;
      lastOffsetNanos = nanoTime.getAsLong();
      rechecksLastOffset = false;
    }
    return filter.apply(batch);
  }

  /** Passes a pending seek to the worker. Call it last in a {@code put} that does not throw. */
  public void endPut() {
    if (isSeeking()) {
      context.offset(partition, pendingSeek);
      pendingSeek = NONE;
    }
  }

  /**
   * Records the position, without seeking yet. The worker also reports it just before it revokes a
   * partition, and fails on a seek in a partition that it no longer has.
   */
  public void onPreCommit(OffsetAndMetadata position) {
    end.onPosition(position.offset());
    isOrdered = KnownPosition.isIn(position);
    idlePosition = highest == 0 ? position.offset() : 0;
  }

  /** Records that a record ends with an entry. */
  public void onEntry(long sequence, long offset) {
    index.add(sequence, offset);
    unansweredSinceNanos = null;
    idlePosition = 0;
    if (sequence > highest) {
      highest = sequence;
      highestOffset = offset;
    }
  }

  /** Returns the highest entry that was read, even after a gap, or 0. */
  public long highest() {
    return highest;
  }

  long highestOffset() {
    return highestOffset;
  }

  /**
   * Whether offsets follow sequence numbers, as in {@code picsou run}, so that no record is out of
   * order.
   */
  public boolean isOrdered() {
    return isOrdered;
  }

  /** Returns a newly reported position before which no entry is known, or 0. */
  public long idlePosition() {
    return idlePosition;
  }

  /** Whether the consumer began after offset 0, and has received no record of any kind since. */
  public boolean isIdleAfterStart() {
    return idlePosition > 0 && lastOffset == NONE;
  }

  /**
   * Seeks back from the {@link #idlePosition}, further with each call, because only a record shows
   * its sequence number. A destination that lacks old entries would otherwise go unnoticed until
   * the next write.
   *
   * @param after the entry after which the destination needs records, if that is known
   */
  public void rewindIdle(long after) {
    if (idlePosition > 0 && idleStep <= MAX_IDLE_STEP) {
      long offset =
          Math.max(0, isOrdered ? Math.min(after, idlePosition) : idlePosition - idleStep);
      idleStep = isOrdered || offset == 0 ? Long.MAX_VALUE : 4 * idleStep;
      seek(offset);
    }
    idlePosition = 0;
  }

  /** Seeks to an offset, but not into the records of an earlier link. */
  public void seek(long offset) {
    end.onSeek();
    pendingSeek = filter.onSeek(offset);
    if (unansweredSinceNanos == null) {
      unansweredSinceNanos = nanoTime.getAsLong();
    }
  }

  boolean isSeeking() {
    return pendingSeek != NONE;
  }

  /** Whether no entry has arrived for this long since a seek. */
  public boolean isSilentFor(Duration time) {
    return unansweredSinceNanos != null
        && nanoTime.getAsLong() - unansweredSinceNanos >= time.toNanos();
  }

  /** Begins a new proof of the end, for which no earlier fetch counts. */
  public void forgetEnd() {
    end.begin();
  }

  /**
   * Continues the proof of the end, and returns its state. All delivered records must have been
   * processed.
   */
  public DrainReport.State findEnd() {
    if (isSeeking()) {
      return DrainReport.State.READING;
    }
    DrainReport.State state = end.state(metrics.lag(), metrics.lead());
    if (state == DrainReport.State.READING) {
      pendingSeek = end.nextSeek().orElse(NONE);
    }
    return state;
  }

  /**
   * Replaces the proof if {@link #findEnd} has no metric. The broker must still answer, so silence
   * is no end.
   */
  boolean endsAtSameRecordAgain() {
    boolean wasRechecked = rechecksLastOffset;
    if (!wasRechecked && nanoTime.getAsLong() - lastOffsetNanos >= UNMEASURED_PERIOD.toNanos()) {
      rechecksLastOffset = true;
      end.begin();
    }
    return wasRechecked;
  }
}
