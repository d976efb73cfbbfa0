package io.picsou.connect.sink.topic;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Makes the consumer read some records before the first one that a task has received.
 *
 * <p>If retention has deleted them, a consumer with {@code auto.offset.reset=latest} moves to the
 * end of the partition. The task sees only silence or a later record, so it then returns to its
 * first record, and tries a shorter distance. Each attempt begins when that record has arrived, so
 * an outage of Kafka uses up only one. Only the worker's thread uses this class.
 */
public final class Lookback {
  /** How long an attempt waits for a record. */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private enum State {
    NEW,
    SEEKING,
    RETURNING,
    READING
  }

  private final LongSupplier nanoTime;
  private State state = State.NEW;
  private long distance;
  private long firstOffset;
  private long soughtNanos;

  /** Creates a lookback over at most that many offsets. */
  public Lookback(int distance, LongSupplier nanoTime) {
    this.distance = distance;
    this.nanoTime = nanoTime;
  }

  public boolean hasBegun() {
    return state != State.NEW;
  }

  /** Returns whether an offset is before the task's first record. */
  public boolean isEarlier(long offset) {
    return offset < firstOffset;
  }

  /**
   * Takes the offset of the next record.
   *
   * @return whether the consumer seeks, so that this record and the rest of its batch must be
   *     dropped
   */
  public boolean seeksAt(long offset, PartitionConsumer consumer) {
    if (state == State.SEEKING && offset > firstOffset) {
      returnToFirst(consumer);
    } else if ((state == State.NEW || state == State.RETURNING) && offset > 0 && distance > 0) {
      state = State.SEEKING;
      firstOffset = offset;
      soughtNanos = nanoTime.getAsLong();
      consumer.seek(Math.max(0, offset - distance));
    } else {
      state = State.READING;
    }
    return state != State.READING;
  }

  /** Ends an attempt that has timed out. Call it regularly until the first record is back. */
  public void checkTimeout(PartitionConsumer consumer) {
    if (state == State.SEEKING && nanoTime.getAsLong() - soughtNanos >= TIMEOUT.toNanos()) {
      returnToFirst(consumer);
    }
  }

  private void returnToFirst(PartitionConsumer consumer) {
    state = State.RETURNING;
    distance /= 4;
    consumer.seek(firstOffset);
  }
}
