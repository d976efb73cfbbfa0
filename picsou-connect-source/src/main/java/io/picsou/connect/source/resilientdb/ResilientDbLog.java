package io.picsou.connect.source.resilientdb;

import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/** The batches of a ResilientDB cluster, read from one of its replicas. */
public final class ResilientDbLog implements LogReaderFactory {
  /**
   * Opens a reader. The replica need not be running yet.
   *
   * @param settings the settings of {@link ResilientDbConfig}; others are ignored
   */
  @Override
  public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
    return new ResilientDbLogReader(ResilientDbConfig.of(settings), after);
  }

  /**
   * Returns the keys of the offset metadata that a reader stores. The values are in Base64: the
   * hash of the last batch, and the numbers and hashes of the first and last batch that are not
   * no-ops.
   */
  public static Set<String> marks() {
    return Set.of(History.HASH, History.FIRST_BATCH, History.LAST_BATCH);
  }

  /** Returns whether a value of the offset metadata is well-formed. */
  public static boolean isMark(Object value) {
    try {
      return value instanceof String text && Base64.getDecoder().decode(text).length > 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
