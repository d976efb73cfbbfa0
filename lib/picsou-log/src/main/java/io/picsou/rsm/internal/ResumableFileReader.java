package io.picsou.rsm.internal;

import io.picsou.rsm.CommittedLogReader;

/** A reader of local files that provides the offset of every entry. */
public interface ResumableFileReader extends CommittedLogReader {
  /** Returns the offset after an entry of the last frame. Calls must be in ascending order. */
  FileOffset offsetAfter(long sequence);

  /** Returns the number of bytes that have not been read yet. Any thread may call it. */
  long unreadBytes();
}
