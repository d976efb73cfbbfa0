package io.picsou.common.connect;

import java.util.HashMap;
import java.util.Map;

/**
 * Where a task runs: Connect may move it to any worker, but {@code picsou run} never does.
 *
 * <p>A task assumes that it runs in a worker, unless its settings are marked as embedded.
 */
public final class TaskHost {
  /** The remedy for a task that runs on a worker without its file. */
  public static final String RULE =
      "Connect may run the task on any worker, so put the file on storage that all workers share,"
          + " or run a standalone worker beside it. See docs/quick-start.md#where-the-files-must-be.";

  /** It has none of Picsou's prefixes, because it is not a user setting. */
  private static final String EMBEDDED = "task.embedded";

  /**
   * It is true if only Picsou's sinks in the same process read a source's topic. The value of each
   * record is then a whole frame, which no task has to copy or verify again.
   */
  public static final String PASSES_FRAMES = "task.frames";

  private TaskHost() {}

  /** Returns the settings for a task that runs without Connect. */
  public static Map<String, String> embedded(Map<String, String> settings) {
    Map<String, String> own = new HashMap<>(settings);
    own.put(EMBEDDED, "true");
    return own;
  }

  /** Returns whether these are the settings of a task that runs without Connect. */
  public static boolean isEmbedded(Map<String, String> settings) {
    return settings.containsKey(EMBEDDED);
  }
}
