package io.picsou.cli.status;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One connector, as the REST interface of its workers tells.
 *
 * @param kind such as EtcdSource
 * @param worker where the connector itself is, as host:port; its tasks may be elsewhere
 * @param flow which entries it moves
 * @param committed how far its workers say it is; {@link CommittedOffsets#UNKNOWN} if they were not
 *     asked
 */
record ConnectorStatus(
    String name,
    String kind,
    String worker,
    String state,
    List<Task> tasks,
    Flow flow,
    CommittedOffsets committed) {
  /**
   * One of its tasks.
   *
   * @param error why it failed, in one line; null if it did not
   */
  record Task(int id, String worker, String state, String error) {
    boolean runs() {
      return state.equals(RUNNING);
    }
  }

  /**
   * Where entries come from and go to.
   *
   * @param log the log that a source reads or receives; null for sinks
   * @param link the link that it is an end of; null if of none
   * @param replica its replica in that link; null if it runs several
   * @param kafka the id of the Kafka cluster; empty if the workers do not tell
   * @param topic in that cluster
   */
  record Flow(String log, String link, Integer replica, String kafka, String topic) {}

  static final String RUNNING = "RUNNING";

  /** The kind of connectors that receive a log. */
  static final String RECEIVER = "PicsouSource";

  boolean isReceiver() {
    return kind.equals(RECEIVER);
  }

  boolean isSink() {
    return kind.endsWith("Sink");
  }

  boolean runs() {
    return state.equals(RUNNING) && !tasks.isEmpty() && tasks.stream().allMatch(Task::runs);
  }

  /** The workers to look at: those of tasks that do not run, or else those of all. */
  String places() {
    List<Task> broken = tasks.stream().filter(task -> !task.runs()).toList();
    String places =
        (broken.isEmpty() ? tasks : broken)
            .stream().map(Task::worker).distinct().sorted().collect(Collectors.joining(", "));
    return places.isEmpty() ? worker : places;
  }
}
