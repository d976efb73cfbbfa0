package io.picsou.connect.source.resilientdb;

import java.io.IOException;
import java.util.List;

/**
 * A source of committed batches. Its methods throw {@link IOException} if it cannot be read now.
 * Other threads may call only {@link #close}.
 */
interface BatchSource extends AutoCloseable {
  /**
   * Returns the available consecutive batches from {@code start} on, up to some limit beyond {@code
   * next}. They all belong to one history. The list is empty if the first one is not available.
   *
   * @param start the first batch to return; it never decreases from one call to the next
   * @param next the first batch that the caller has not seen yet
   */
  List<CommittedBatch> from(long start, long next) throws IOException;

  /** Returns the oldest batch from a sequence number on that is not a no-op, or null. */
  BatchId oldestFrom(long sequence) throws IOException;

  /**
   * Returns a batch after one that {@link #from} has just been unable to return, or 0 if there is
   * no sign of a gap.
   */
  long laterThan(long missing) throws IOException;

  /** Aborts any request in progress. */
  @Override
  void close();

  /** Describes the source in messages. */
  @Override
  String toString();
}
