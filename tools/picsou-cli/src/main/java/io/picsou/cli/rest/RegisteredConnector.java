package io.picsou.cli.rest;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A connector as its workers report it. A worker that dies leaves its last states behind.
 *
 * @param settings its settings without {@code name}
 * @param instance the connector itself, whose tasks may run on other workers
 */
public record RegisteredConnector(
    String name, Map<String, String> settings, Task instance, List<Task> tasks) {
  /** The state of a task or an instance. Its error is one line, or null without a trace. */
  public record Task(int id, String worker, String state, String error) {
    public boolean runs() {
      return state.equals("RUNNING");
    }
  }

  /** Returns a setting, or an empty string. */
  public String setting(String key) {
    return settings.getOrDefault(key, "");
  }

  /**
   * Whether a source commits its offsets with its records. Otherwise it may do so only every {@code
   * offset.flush.interval.ms}, and when it stops.
   */
  public boolean isExactlyOnce() {
    return setting("exactly.once.support").equalsIgnoreCase("required");
  }

  public boolean isStopped() {
    return instance.state().equals("STOPPED") || instance.state().equals("PAUSED");
  }

  public boolean runsAllTasks() {
    return !tasks.isEmpty() && tasks.stream().allMatch(Task::runs);
  }

  /** Returns one line for each distinct failure of the connector and its tasks. */
  public List<String> failures() {
    return Stream.concat(Stream.of(instance), tasks.stream())
        .filter(each -> each.state().equals("FAILED"))
        .map(each -> name + " has failed: " + Objects.toString(each.error(), "no trace"))
        .distinct()
        .toList();
  }
}
