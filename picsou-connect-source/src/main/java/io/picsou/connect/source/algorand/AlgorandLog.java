package io.picsou.connect.source.algorand;

import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/** The blocks of an Algorand network, read from one of its nodes. */
public final class AlgorandLog implements LogReaderFactory {
  /**
   * Opens a reader. The node need not be running yet.
   *
   * @param settings the settings of {@link AlgorandConfig}; others are ignored
   */
  @Override
  public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
    return new AlgorandLogReader(AlgorandConfig.of(settings), after);
  }

  /**
   * Returns the keys of the offset metadata that a reader stores. Each value is a hash of 32 bytes
   * in Base64.
   */
  public static Set<String> marks() {
    return Set.of(ChainVerifier.GENESIS_HASH, ChainVerifier.BLOCK_HASH);
  }

  /** Returns whether a value of the offset metadata is well-formed. */
  public static boolean isMark(Object value) {
    try {
      return value instanceof String text
          && Base64.getDecoder().decode(text).length == Hashes.BYTES;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
