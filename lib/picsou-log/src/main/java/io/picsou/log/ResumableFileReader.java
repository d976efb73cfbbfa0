package io.picsou.log;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.CommittedLogReader;
import java.util.Map;

/** A reader of local files that provides the offset of every entry. */
public interface ResumableFileReader extends CommittedLogReader {
  /** Returns the offset after an entry of the last frame. Calls must be in ascending order. */
  FileOffset offsetAfter(long sequence);

  /** Returns the fingerprint of the log, as far as it has been read. */
  LogFingerprint fingerprint();

  /**
   * Returns whether the next entry is held back, because it has zeros that may be pages that have
   * yet to arrive, or because a rotated file may still grow. The wait ends by itself. Any thread
   * may call it.
   */
  boolean awaitsFinalBytes();

  /** Returns further fields for the offsets of the last frame. */
  default Map<String, Object> offsetFields() {
    return Map.of();
  }

  /** Returns the number of bytes that have not been read yet. Any thread may call it. */
  long unreadBytes();

  /** Any thread may call this. A reader that no connector has opened may count none. */
  ReachedEnds reachedEnds();
}
