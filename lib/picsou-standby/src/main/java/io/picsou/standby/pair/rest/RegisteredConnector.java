package io.picsou.standby.pair.rest;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A connector as its workers report it. A worker that dies leaves its last states behind.
 *
 * @param settings its settings without {@code name}
 * @param instance the connector itself, whose tasks may run on other workers
 */
public record RegisteredConnector(
    String name, Map<String, String> settings, Task instance, List<Task> tasks) {
  /** The state that the command gives to a task whose worker does not answer. */
  private static final String UNREACHABLE = "UNREACHABLE";

  /** The state of a task or an instance. Its error is one line, or null without a trace. */
  public record Task(
      int id, String worker, String state, String error, @JsonIgnore FailureCause cause) {
    public Task(int id, String worker, String state, String error) {
      this(id, worker, state, error, FailureCause.UNKNOWN);
    }

    public boolean runs() {
      return state.equals("RUNNING");
    }

    /** Whether it is known to have no worker. */
    public boolean isLost() {
      return state.equals("UNASSIGNED") || state.equals(UNREACHABLE);
    }
  }

  /** Returns a connector that no worker has yet. */
  public static RegisteredConnector stopped(String name, Map<String, String> settings) {
    return new RegisteredConnector(name, settings, new Task(0, "", "STOPPED", null), List.of());
  }

  /** Returns a setting, trimmed as Kafka trims it, or an empty string. */
  public String setting(String key) {
    return settings.getOrDefault(key, "").trim();
  }

  /**
   * Whether a source asks to commit its offsets with its records. That is no proof, because a
   * stored connector keeps running after its workers have lost exactly-once support.
   */
  public boolean isExactlyOnce() {
    return setting("exactly.once.support").equalsIgnoreCase("required");
  }

  /** Returns the settings in which the selected keys have their wanted value, or are removed. */
  public Map<String, String> settingsWith(Map<String, String> wanted, Predicate<String> selected) {
    Map<String, String> merged = new TreeMap<>(settings);
    merged.keySet().removeIf(selected);
    wanted.keySet().stream().filter(selected).forEach(key -> merged.put(key, wanted.get(key)));
    return merged;
  }

  /** Returns {@code tasks.max}, which is the number of replicas for a connector of a pair. */
  public int maxTasks() {
    String value = setting("tasks.max");
    return value.matches("[1-9]\\d{0,3}") ? Integer.parseInt(value) : 1;
  }

  /** Returns a copy in which the tasks of the given workers are UNREACHABLE. */
  public RegisteredConnector withLostWorkers(Collection<WorkerAddress> lost) {
    List<Task> corrected = new ArrayList<>(tasks);
    corrected.replaceAll(task ->
        !task.isLost() && lost.stream().anyMatch(each -> each.isWorker(task.worker()))
            ? new Task(task.id(), task.worker(), UNREACHABLE, task.error())
            : task);
    return new RegisteredConnector(name, settings, instance, corrected);
  }

  public boolean isStopped() {
    return instance.state().equals("STOPPED") || instance.state().equals("PAUSED");
  }

  public boolean runsAllTasks() {
    return !tasks.isEmpty() && tasks.stream().allMatch(Task::runs);
  }

  /** Returns one line for each distinct failure of the connector and its tasks. */
  public List<String> failures() {
    return failed()
        .map(each -> name + " has failed: " + Objects.toString(each.error(), "no trace"))
        .distinct()
        .toList();
  }

  /** Whether a source task has failed because its topic or partition does not exist. */
  public boolean lacksPartition() {
    return hasFailed(FailureCause.MISSING_PARTITION);
  }

  /** Whether a sink task has failed at a gap in its partition. */
  public boolean lacksEntries() {
    return hasFailed(FailureCause.MISSING_ENTRIES);
  }

  /** Whether a task has failed because its worker cannot load zstd. */
  public boolean lacksZstd() {
    return hasFailed(FailureCause.MISSING_ZSTD);
  }

  public boolean hasFailed(FailureCause cause) {
    return failed().anyMatch(each -> each.cause() == cause);
  }

  private Stream<Task> failed() {
    return Stream.concat(Stream.of(instance), tasks.stream())
        .filter(each -> each.state().equals("FAILED"));
  }
}
