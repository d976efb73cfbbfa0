package io.picsou.rsm.etcd.rounds;

import java.util.Map;
import java.util.TreeMap;

/**
 * Which keys are copied.
 *
 * @param prefix of all of them; may be empty
 */
record Range(String prefix) {
  /** Marks of all tools, and of sources. */
  static final String MARKS = "picsou/";

  boolean carries(String key) {
    return key.startsWith(prefix) && !key.startsWith(MARKS);
  }

  /** Those of some keys that are copied. */
  Map<String, String> of(Map<String, String> keys) {
    Map<String, String> carried = new TreeMap<>(keys);
    carried.keySet().removeIf(key -> !carries(key));
    return carried;
  }
}
