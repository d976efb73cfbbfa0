package io.picsou.rsm.algorand;

import io.picsou.rsm.CommittedLogReader;
import io.picsou.rsm.LogPosition;
import io.picsou.rsm.LogReaderFactory;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/** The blocks of an Algorand network, read from one of its nodes. */
public final class AlgorandLog implements LogReaderFactory {
  private static final int HASH_BYTES = 32;

  /**
   * Opens a reader; the node need not be there yet.
   *
   * @param settings those of {@link AlgorandConfig}; others are ignored
   */
  @Override
  public CommittedLogReader open(Map<String, String> settings, LogPosition after) {
    return new AlgorandLogReader(AlgorandConfig.of(settings), after);
  }

  /** The names of the marks that a reader keeps. Each is a hash of 32 bytes in Base64. */
  public static Set<String> marks() {
    return Set.of(ChainVerifier.GENESIS_HASH, ChainVerifier.BLOCK_HASH);
  }

  /** Whether a mark has the right form. */
  public static boolean isMark(Object value) {
    try {
      return value instanceof String text && Base64.getDecoder().decode(text).length == HASH_BYTES;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
