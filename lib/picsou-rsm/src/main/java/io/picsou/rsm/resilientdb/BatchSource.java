package io.picsou.rsm.resilientdb;

import java.io.IOException;
import java.util.List;

/** Where committed batches are read. Only {@link #close} may be called by other threads. */
interface BatchSource extends AutoCloseable {
  /**
   * The batches from a sequence on, as many as are there up to some limit; none if that one is not
   * there.
   *
   * @throws IOException if the source cannot be read now
   */
  List<Batch> from(long sequence) throws IOException;

  /** Whether a later batch is there, although {@link #from} has just had none for this one. */
  boolean skips(long sequence) throws IOException;

  /** Ends a request under way. */
  @Override
  void close();

  /** What it reads, for people. */
  @Override
  String toString();
}
