package io.picsou.rsm.etcd.internal.planner;

import java.util.List;

/**
 * How a cluster differs from the primary. Immutable.
 *
 * @param diverged the number of keys with a write that the primary never had
 * @param examples some of these keys, escaped for messages
 * @param others the number of other keys that differ
 */
public record Differences(long diverged, List<String> examples, long others) {
  public boolean isEmpty() {
    return diverged == 0 && others == 0;
  }
}
