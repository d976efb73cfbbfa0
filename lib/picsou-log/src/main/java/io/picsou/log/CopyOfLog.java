package io.picsou.log;

import io.picsou.core.vouch.LogFingerprint;
import io.picsou.rsm.EntryApplier;

/** A target that can tell which log it is a copy of. */
public interface CopyOfLog extends EntryApplier {
  /**
   * Verifies the log of entries that are about to be applied.
   *
   * @throws io.picsou.rsm.RsmException if the copy or earlier entries belong to another log
   */
  void requireLog(LogFingerprint fingerprint);
}
