package io.picsou.baseline.kafka;

import io.picsou.rsm.CommittedLogReader;

/** Where a producer shim gets the committed log from. */
@FunctionalInterface
public interface LogOpener {
  /**
   * Opens the log.
   *
   * @param after reading starts after this entry; 0 starts with entry 1
   */
  CommittedLogReader open(long after);
}
