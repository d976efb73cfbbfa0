package io.picsou.standby.rounds;

import java.util.Map;
import java.util.TreeMap;

/**
 * The replicated keys.
 *
 * @param prefix their common prefix, which may be empty
 */
record Range(String prefix) {
  /** The prefix of all checkpoints and other bookkeeping keys. */
  static final String RESERVED_PREFIX = "picsou/";

  boolean contains(String key) {
    return key.startsWith(prefix) && !key.startsWith(RESERVED_PREFIX);
  }

  /** Returns the replicated keys among the given ones. */
  Map<String, String> filter(Map<String, String> keys) {
    Map<String, String> replicated = new TreeMap<>(keys);
    replicated.keySet().removeIf(key -> !contains(key));
    return replicated;
  }
}
