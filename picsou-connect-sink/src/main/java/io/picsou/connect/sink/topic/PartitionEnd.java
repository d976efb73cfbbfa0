package io.picsou.connect.sink.topic;

import io.picsou.etcd.replication.records.DrainReport.State;
import java.util.OptionalLong;

/**
 * Proves that a task has read its partition to the end. Only the worker's thread uses this class.
 *
 * <p>A task cannot ask for end offsets, and its consumer keeps reporting a lag of 0 while the
 * broker is silent. So the task seeks back by one record. That record can only come from a fetch
 * that was sent after the seek, and each fetch updates the lag. If the lag is 0 afterwards, the
 * task has all records that were committed when the proof began.
 */
public final class PartitionEnd {
  private static final long UNKNOWN = -1;

  /** The offset after the last record. It is unknown between a seek and the next record. */
  private long position = UNKNOWN;

  private boolean hasMoved;

  /** The offset of the record that this proof reads again. */
  private long probe = UNKNOWN;

  private boolean hasFetched;

  /** Begins a new proof, for which no earlier fetch counts. */
  public void begin() {
    probe = UNKNOWN;
    hasFetched = false;
  }

  /** Records the position that the worker reports, which matters only before the first record. */
  public void onPosition(long offset) {
    if (!hasMoved) {
      position = offset;
    }
  }

  /** Records a seek for another purpose, after which the lag refers to the old position. */
  public void onSeek() {
    hasMoved = true;
    position = UNKNOWN;
    begin();
  }

  /** Records that the worker has delivered the record at an offset. */
  public void onRecord(long offset) {
    hasMoved = true;
    position = offset + 1;
    // A later record proves nothing: the probed one has expired, and the proof needs another seek.
    hasFetched |= offset == probe;
    probe = UNKNOWN;
  }

  /**
   * Returns the offset to which the task must seek now, if any. There is none while an earlier seek
   * is unanswered, because a fetch for the same offset might already be in flight.
   */
  public OptionalLong nextSeek() {
    if (hasFetched || position <= 0) {
      return OptionalLong.empty();
    }
    long last = position - 1;
    onSeek();
    probe = last;
    return OptionalLong.of(last);
  }

  /**
   * Returns what is known, provided that the task has processed all delivered records.
   *
   * @param lag the consumer's metric {@code records-lag}, or NaN
   * @param lead its metric {@code records-lead}, or NaN
   */
  public State state(double lag, double lead) {
    if (!hasFetched) {
      return lag == 0 && lead == 0 ? State.EMPTY : State.READING;
    }
    if (Double.isNaN(lag)) {
      return State.UNMEASURED;
    }
    return lag == 0 ? State.END : State.READING;
  }
}
