package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What workers told, and how far each connector is by that.
 *
 * @param connectors as their REST interfaces know them
 * @param figures as their JMX shows them; empty if nobody asked for that
 * @param silent those that did not answer, and why
 */
record Status(List<ConnectorStatus> connectors, List<Bean> figures, List<String> silent) {
  Status {
    Collection<ConnectorStatus> once =
        connectors.stream()
            .collect(
                Collectors.toMap(
                    each -> each.name() + " " + each.worker(), Function.identity(), (a, b) -> a))
            .values();
    connectors =
        once.stream()
            .sorted(
                Comparator.comparing(ConnectorStatus::worker).thenComparing(ConnectorStatus::name))
            .toList();
    figures = figures.stream().sorted(Comparator.comparing(bean -> "" + bean.tags())).toList();
  }

  /** What the replicas of a connector show, each for itself. */
  private Stream<Bean> figures(ConnectorStatus connector) {
    return figures.stream().filter(bean -> isOf(bean, connector));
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

  /** What the slowest replica of a connector shows; null if none does. */
  Bean slowest(ConnectorStatus connector) {
    return figures(connector)
        .min(Comparator.comparingLong(bean -> bean.number("LastEntry")))
        .orElse(null);
  }

  /** The last entry that all replicas of a connector have dealt with; null if nobody knows. */
  Long entry(ConnectorStatus connector) {
    Bean slowest = slowest(connector);
    if (slowest != null) {
      return slowest.number("LastEntry");
    }
    CommittedOffsets committed = connector.committed();
    // A receiver that has received nothing is behind; a source may have nothing to read.
    boolean known =
        (committed.known() && connector.isReceiver()) || committed.newestEntry() != null;
    return known ? (Long) committed.oldestEntry(connector.tasks().size()) : null;
  }

  /** How many entries a connector is behind; null if nobody knows. */
  Long behind(ConnectorStatus connector) {
    Long committed = slowest(connector) == null ? entry(connector) : null;
    return Stream.concat(
            figures(connector).map(this::behind), Stream.ofNullable(behind(connector, committed)))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .orElse(null);
  }

  /**
   * How many entries are behind what a bean shows; null if it shows no such thing. It knows only
   * what it was told: a receiver may not hear from any sender. A sink whose target is away does not
   * read on, and counts what else is in its topic. Those before it know better.
   */
  Long behind(Bean bean) {
    if (!bean.figures().containsKey("LagEntries")) {
      return null;
    }
    long own = bean.number("LagEntries");
    boolean sink = bean.type().equals("sink");
    if (sink && own == 0) {
      return own;
    }
    return connectors.stream()
        .filter(connector -> isOf(bean, connector))
        .map(connector -> behind(connector, bean.number("LastEntry")))
        .filter(Objects::nonNull)
        .max(Comparator.naturalOrder())
        .map(ahead -> sink ? ahead : Math.max(own, ahead))
        .orElse(own);
  }

  /** How many entries those before a connector are ahead of an entry; null if nobody knows. */
  private Long behind(ConnectorStatus connector, Long entry) {
    return entry == null
        ? null
        : connectors.stream()
            .filter(other -> isBefore(other, connector))
            .map(this::newest)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .map(newest -> Math.max(0, newest - entry))
            .orElse(null);
  }

  /** Whether a connector has the entries first that another gets then. */
  private static boolean isBefore(ConnectorStatus first, ConnectorStatus then) {
    if (first.isSink()) {
      return false;
    }
    ConnectorStatus.Flow from = first.flow();
    ConnectorStatus.Flow to = then.flow();
    return then.isReceiver()
        ? !first.isReceiver() && from.log() != null && from.log().equals(to.log())
        : then.isSink()
            && from.topic() != null
            && from.topic().equals(to.topic())
            && from.kafka().equals(to.kafka());
  }

  /** The last entry that the fastest replica of a connector has; null if nobody knows. */
  Long newest(ConnectorStatus connector) {
    return figures(connector)
        .map(bean -> bean.number("LastEntry"))
        .max(Comparator.naturalOrder())
        .orElseGet(connector.committed()::newestEntry);
  }

  /** Whether the JMX of a task's worker has answered. */
  boolean shows(ConnectorStatus connector, ConnectorStatus.Task task) {
    Map<String, String> tags =
        Map.of("connector", connector.name(), "task", Integer.toString(task.id()));
    return figures.stream()
        .anyMatch(
            bean ->
                bean.type().equals(WorkerJmx.TASK)
                    && bean.tags().entrySet().containsAll(tags.entrySet()));
  }
}
