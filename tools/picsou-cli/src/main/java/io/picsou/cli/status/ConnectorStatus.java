package io.picsou.cli.status;

import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The status of one connector, from the workers' REST API.
 *
 * @param kind its short class name, such as EtcdSource
 * @param worker the host:port that runs the connector itself; its tasks may run elsewhere
 * @param flow which entries it moves
 * @param committed its committed offsets, or {@link CommittedOffsets#UNKNOWN} if they were not
 *     fetched
 * @param unreadTopics the topics of a sink from which Connect has seen it read no record; empty if
 *     that is unknown
 */
record ConnectorStatus(
    String name,
    String kind,
    String worker,
    String state,
    List<Task> tasks,
    Flow flow,
    CommittedOffsets committed,
    List<String> unreadTopics) {

  /**
   * Identifies a connector's input and output, so that it can be matched with its upstream.
   *
   * @param log the ID of the log that a source reads or receives
   * @param link the ID of its link, or null
   * @param replica its replica number in that link, or null if it runs several
   * @param kafka the ID of the Kafka cluster, or empty if the workers do not report it
   * @param topic its topic in that cluster
   * @param tls whether its settings turn on TLS for its link
   */
  record Flow(String log, String link, Integer replica, String kafka, String topic, boolean tls) {}

  static final String RUNNING = "RUNNING";

  /** The kind of connectors that receive a log. */
  static final String RECEIVER = "PicsouSource";

  /** The kind of connectors whose progress is an etcd revision instead of an entry. */
  static final String CAPTURE = "EtcdCdcSource";

  ConnectorStatus withUnreadTopics(List<String> topics) {
    return new ConnectorStatus(name, kind, worker, state, tasks, flow, committed, topics);
  }

  boolean isCapture() {
    return kind.equals(CAPTURE);
  }

  boolean isReceiver() {
    return kind.equals(RECEIVER);
  }

  boolean isEtcdSink() {
    return kind.equals("EtcdSink");
  }

  boolean isSink() {
    return kind.endsWith("Sink");
  }

  /**
   * Only tasks replicate, so the instance may be unassigned. That state may also be wrong: a worker
   * that was suspended overwrites the new owner's RUNNING with it.
   */
  boolean runs() {
    return (state.equals(RUNNING) || state.equals("UNASSIGNED"))
        && !tasks.isEmpty()
        && tasks.stream().allMatch(Task::runs);
  }

  /** Returns the workers of the tasks that are not running, or of all tasks if all are running. */
  String relevantWorkers() {
    List<Task> broken = tasks.stream().filter(task -> !task.runs()).toList();
    String workers =
        (broken.isEmpty() ? tasks : broken)
            .stream().map(Task::worker).distinct().sorted().collect(Collectors.joining(", "));
    return workers.isEmpty() ? worker : workers;
  }
}
