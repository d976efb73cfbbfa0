package io.picsou.standby.planner;

import java.util.List;

/**
 * How a cluster differs from the primary. Immutable.
 *
 * @param diverged the number of keys with a write that the primary never had
 * @param examples some of these keys, escaped for messages
 * @param notDiverged the number of keys that differ although they hold no such write. Either the
 *     primary has since replaced or deleted the cluster's value, or the cluster merely lacks the
 *     key. Overwriting them needs no consent
 */
public record Differences(long diverged, List<String> examples, long notDiverged) {
  public Differences {
    examples = List.copyOf(examples);
  }

  /** Returns whether the comparison found no differing key at all. */
  public boolean isEmpty() {
    return diverged == 0 && notDiverged == 0;
  }
}
