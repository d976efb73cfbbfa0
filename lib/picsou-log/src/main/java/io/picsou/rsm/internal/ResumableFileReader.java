package io.picsou.rsm.internal;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.CommittedLogReader;

/** A reader of local files that provides the offset of every entry. */
public interface ResumableFileReader extends CommittedLogReader {
  /** Returns the offset after an entry of the last frame. Calls must be in ascending order. */
  FileOffset offsetAfter(long sequence);

  /** Returns the fingerprint of the log, as far as it has been read. */
  LogFingerprint fingerprint();

  /**
   * Returns whether the next entry has zeros that may be pages that have yet to arrive. The wait
   * ends by itself. Any thread may call it.
   */
  boolean awaitsPages();

  /** Returns the number of bytes that have not been read yet. Any thread may call it. */
  long unreadBytes();
}
