package io.picsou.rsm.file;

import io.picsou.core.entry.Frame;
import java.io.IOException;

/** Reads the entries of an open file in order. Not thread-safe. */
interface EntryScanner {
  /**
   * Returns the next complete entries, at least one regardless of its size.
   *
   * @return null at the end of the file or at a torn {@link #tail}; call again after the file has
   *     changed
   * @throws io.picsou.rsm.RsmException if the next entry can never be read
   */
  Frame next(int maxBytes) throws IOException;

  /** Returns the file position of the next entry. */
  long offset();

  long nextSequence();

  /** Returns the incomplete entry at which the last call of {@link #next} stopped, or null. */
  TornTail tail();
}
