package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The responses of all workers, and the progress and lag that follow from them. JMX metrics are
 * used where they exist, and committed offsets otherwise.
 *
 * @param connectors the connectors from the REST API
 * @param metrics the beans from JMX; empty without {@code --jmx}
 * @param unreachable one sentence for each server that did not respond
 */
record Status(List<ConnectorStatus> connectors, List<Bean> metrics, List<String> unreachable) {
  Status {
    Collection<ConnectorStatus> distinct =
        connectors.stream()
            .collect(
                Collectors.toMap(
                    each -> each.name() + " " + each.worker(), Function.identity(), (a, b) -> a))
            .values();
    connectors =
        distinct.stream()
            .sorted(
                Comparator.comparing(ConnectorStatus::worker).thenComparing(ConnectorStatus::name))
            .toList();
    metrics = metrics.stream().sorted(Comparator.comparing(bean -> "" + bean.tags())).toList();
  }

  /** Returns the beans of a connector's replicas. */
  private Stream<Bean> metrics(ConnectorStatus connector) {
    return metrics.stream().filter(bean -> isOf(bean, connector));
  }

  private static boolean isOf(Bean bean, ConnectorStatus connector) {
    if (!connector.isReceiver()) {
      return !bean.type().equals(WorkerJmx.TASK)
          && !bean.type().equals(WorkerJmx.STALL)
          && connector.name().equals(bean.tags().get("connector"));
    }
    Integer replica = connector.flow().replica();
    return bean.type().equals("receiver")
        && bean.tags().get("link").equals(connector.flow().link())
        && (replica == null || bean.tags().get("replica").equals(replica.toString()));
  }

  /** Returns the bean of a connector's slowest replica, or null if there is none. */
  Bean slowest(ConnectorStatus connector) {
    return metrics(connector)
        .min(Comparator.comparingLong(bean -> bean.number("LastEntry")))
        .orElse(null);
  }

  /** Returns the last entry that all replicas of a connector have processed, or null if unknown. */
  Long entry(ConnectorStatus connector) {
    Bean slowest = slowest(connector);
    if (connector.isCapture()) {
      long revision = slowest == null ? 0 : slowest.number("LastRevision");
      return revision > 0 ? (Long) revision : connector.committed().oldestRevision();
    }
    if (slowest != null) {
      return slowest.number("LastEntry");
    }
    CommittedOffsets committed = connector.committed();
    // A receiver without an offset is behind, but a source may simply have nothing to read.
    boolean known =
        (committed.known() && connector.isReceiver()) || committed.newestEntry() != null;
    return known ? (Long) committed.oldestEntry(connector.tasks().size()) : null;
  }

  /** Returns a connector's lag in entries, or null if it is unknown. */
  Long lag(ConnectorStatus connector) {
    Long committed = slowest(connector) == null ? entry(connector) : null;
    return Stream.concat(
            metrics(connector).map(this::lag), Stream.ofNullable(lag(connector, committed)))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /**
   * Returns the lag of one replica in entries, or null if the bean has no lag metric.
   *
   * <p>A replica's own value can be wrong. A receiver may be cut off from all senders. A sink with
   * an unreachable target stops reading, and can only count the records left in its topic. The
   * position of upstream connectors is therefore used where it is known.
   */
  Long lag(Bean bean) {
    if (!bean.metrics().containsKey("LagEntries")) {
      return null;
    }
    long own = bean.number("LagEntries");
    boolean sink = bean.type().equals("sink");
    if (sink && own == 0) {
      return own;
    }
    return connectors.stream()
        .filter(connector -> isOf(bean, connector))
        .map(connector -> lag(connector, bean.number("LastEntry")))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .map(ahead -> sink ? ahead : Math.max(own, ahead))
        .orElse(own);
  }

  /** Returns how far a connector's upstream is ahead of an entry, or null if that is unknown. */
  private Long lag(ConnectorStatus connector, Long entry) {
    if (entry == null) {
      return null;
    }
    return connectors.stream()
        .filter(other -> isUpstream(other, connector))
        .map(this::newest)
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .map(newest -> Math.max(0, newest - entry))
        .orElse(null);
  }

  /** Returns true if the entries of the first connector flow to the second. */
  private static boolean isUpstream(ConnectorStatus first, ConnectorStatus second) {
    if (first.isSink()) {
      return false;
    }
    ConnectorStatus.Flow from = first.flow();
    ConnectorStatus.Flow to = second.flow();
    if (second.isReceiver()) {
      return !first.isReceiver() && from.log() != null && from.log().equals(to.log());
    }
    return second.isSink()
        && from.topic() != null
        && from.topic().equals(to.topic())
        && from.kafka().equals(to.kafka());
  }

  /** Returns the last entry of a connector's fastest replica, or null if it is unknown. */
  Long newest(ConnectorStatus connector) {
    return metrics(connector)
        .map(bean -> bean.number("LastEntry"))
        .max(Comparator.naturalOrder())
        .orElseGet(connector.committed()::newestEntry);
  }

  /** Returns the age of each etcd sink's copy. */
  List<CopyStatus> copies() {
    return connectors.stream().filter(ConnectorStatus::isEtcdSink).map(this::copy).toList();
  }

  /** Like {@link #copies}, but a namesake without a heartbeat cannot hide an old copy. */
  List<CopyStatus> copiesByKnownAges() {
    List<Bean> known = metrics.stream().filter(bean -> !CopyStatus.age(bean).isNaN()).toList();
    return new Status(connectors, known, unreachable).copies();
  }

  CopyStatus copy(ConnectorStatus sink) {
    boolean isUnique =
        connectors.stream().filter(each -> each.name().equals(sink.name())).count() == 1;
    return CopyStatus.of(sink.name(), metrics(sink).toList(), isUnique);
  }

  /** Returns whether the connector that reads the log of a sink or receiver has answered too. */
  boolean showsSourceOf(ConnectorStatus connector) {
    return connectors.stream()
        .filter(other -> isUpstream(other, connector))
        .anyMatch(other -> !other.isReceiver() || showsSourceOf(other));
  }

  /** Returns the topics that the sources write in the Kafka cluster of a connector. */
  List<String> writtenTopics(ConnectorStatus connector) {
    return connectors.stream()
        .filter(other -> !other.isSink() && other.flow().kafka().equals(connector.flow().kafka()))
        .map(other -> other.flow().topic())
        .filter(Objects::nonNull)
        .map(String::strip)
        .distinct()
        .sorted()
        .toList();
  }

  /** Whether the JMX of a task's worker has answered. */
  boolean shows(ConnectorStatus connector, Task task) {
    Map<String, String> tags =
        Map.of("connector", connector.name(), "task", Integer.toString(task.id()));
    return metrics.stream()
        .anyMatch(bean ->
            bean.type().equals(WorkerJmx.TASK)
                && bean.tags().entrySet().containsAll(tags.entrySet()));
  }
}
