package io.picsou.rsm.resilientdb;

import java.io.IOException;
import java.util.List;

/** A source of committed batches. Other threads may call only {@link #close}. */
interface BatchSource extends AutoCloseable {
  /**
   * Returns the available consecutive batches that start at a sequence number, up to some limit.
   * The list is empty if the first one is not available.
   *
   * @throws IOException if the source cannot be read now
   */
  List<Batch> from(long sequence) throws IOException;

  /**
   * Returns whether a later batch exists, although {@link #from} has just returned nothing for this
   * one.
   */
  boolean skips(long sequence) throws IOException;

  /** Aborts any request in progress. */
  @Override
  void close();

  /** Describes the source in messages. */
  @Override
  String toString();
}
