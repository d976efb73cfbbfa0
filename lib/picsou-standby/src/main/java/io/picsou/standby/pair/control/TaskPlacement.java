package io.picsou.standby.pair.control;

import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.PairKind;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the workers that a link depends on. Connect balances only the number of tasks, so it may
 * put all replicas of a connector on one worker.
 *
 * @param connectors those of the link that are known. Tasks of lost workers must not be RUNNING
 */
public record TaskPlacement(
    PairLink link, Map<ConnectorRole, RegisteredConnector> connectors, LinkPaths paths) {
  /** A worker whose loss would stop the copy, or else may pause it. */
  public record Risk(boolean stops, String text) {}

  /** Returns whether the link survives the loss of any one worker, or null if that is unknown. */
  public Boolean survives() {
    if (risks().stream().anyMatch(Risk::stops)) {
      return false;
    }
    boolean isKnown =
        Stream.of(ConnectorRole.values()).noneMatch(role -> workers(role).isEmpty())
            && running(ConnectorRole.RECEIVER).allMatch(task -> paths.hasAllSenders(task.id()));
    return isKnown ? true : null;
  }

  public List<Risk> risks() {
    List<Risk> risks = new ArrayList<>();
    addRisks(ConnectorRole.READER, ConnectorRole.SENDER, risks);
    addRisks(ConnectorRole.RECEIVER, ConnectorRole.WRITER, risks);
    running(ConnectorRole.RECEIVER)
        .filter(task -> !paths.missingSenders(task.id()).isEmpty())
        .map(this::missingPaths)
        .forEach(risks::add);
    return risks;
  }

  /** Returns why the survival is unknown, if that is because receivers have not reported. */
  public Optional<String> missingReports() {
    List<Integer> silent =
        running(ConnectorRole.RECEIVER)
            .map(Task::id)
            .filter(id -> paths.reports().stream().noneMatch(each -> each.receiver() == id))
            .toList();
    if (silent.isEmpty()
        || survives() != null
        || connectors.size() < ConnectorRole.values().length) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s: the receivers %s have not reported their connections. List their workers in %1$s.workers,"
                + " and allow this login to validate settings")
            .formatted(link.to().name(), silent));
  }

  private Risk missingPaths(Task receiver) {
    return new Risk(
        false,
        "%s: receiver %s on worker %s is not connected to the senders %s. Check that they run, and that they reach it at %1$s.%s"
            .formatted(
                link.to().name(),
                receiver.id(),
                receiver.worker(),
                paths.missingSenders(receiver.id()),
                PairSide.RECEIVER_ADDRESSES));
  }

  private void addRisks(ConnectorRole source, ConnectorRole sink, List<Risk> risks) {
    List<String> writers = workers(source);
    List<String> readers = workers(sink);
    if (writers.isEmpty() || readers.isEmpty()) {
      return;
    }
    PairSide side = link.sideOf(source);
    int partitions = connectors.get(source).tasks().size();
    for (String worker : Stream.concat(writers.stream(), readers.stream()).distinct().toList()) {
      int writes = Collections.frequency(writers, worker);
      int reads = Collections.frequency(readers, worker);
      int left = writers.size() - writes;
      boolean stops = left < needed(source, partitions) || reads == readers.size();
      // The REST API does not show which partitions a sink task has, so this assumes the worst.
      int unread =
          reads * (partitions / readers.size()) + Math.min(reads, partitions % readers.size());
      if (stops || left <= unread) {
        String effect =
            stops
                ? "stops the copy until Connect reassigns them"
                : "can pause the copy until the consumer group has rebalanced";
        risks.add(
            new Risk(
                stops,
                "%s: worker %s has %s of %s running tasks of %s, and %s of %s of %s. Its loss %s. %s"
                    .formatted(
                        side.name(),
                        worker,
                        writes,
                        writers.size(),
                        link.name(source),
                        reads,
                        readers.size(),
                        link.name(sink),
                        effect,
                        writers.size() < running(source).count()
                            ? "Tasks that are cut off from the other side do not count"
                            : remedy(side))));
      }
    }
  }

  private String remedy(PairSide side) {
    if (side.replicas() < 3) {
      return link.pair().kind() == PairKind.FILES
          ? "Give %s three replicas, and run three workers".formatted(side.name())
          : "List three members in %s.etcd.endpoints, and run three workers".formatted(side.name());
    }
    if (link.pair().isDeclared()) {
      return "With three workers up, spread the tasks: stop and resume the connectors by a deployment";
    }
    return "With three workers up, spread the tasks: picsou connect stop %s && picsou connect start %1$s %s %s"
        .formatted(link.pair().argument(), link.from().name(), link.to().name());
  }

  /** Returns how many replicas keep the link going: r + 1 senders, and a quorum of receivers. */
  private int needed(ConnectorRole source, int replicas) {
    RegisteredConnector senders = connectors.get(ConnectorRole.SENDER);
    if (source == ConnectorRole.READER) {
      int vote = link.pair().kind() == PairKind.FILES ? replicas / 2 : 0;
      return 1 + number(senders, "picsou.sending.r", vote);
    }
    // Only the senders know the quorum. Without them, only a certain risk is reported.
    if (senders == null || senders.setting(PairLink.ACK_QUORUM).equalsIgnoreCase("one")) {
      return 1;
    }
    int byzantine = number(senders, "picsou.receiving.r", 0);
    return 1 + number(senders, "picsou.receiving.u", (replicas - 1 - byzantine) / 2);
  }

  private static int number(RegisteredConnector connector, String key, int otherwise) {
    String value = connector.setting(key);
    return value.matches("\\d{1,9}") ? Integer.parseInt(value) : otherwise;
  }

  /** Returns the worker of each running task that is not cut off from the other side. */
  private List<String> workers(ConnectorRole role) {
    return running(role).filter(task -> !isCutOff(role, task.id())).map(Task::worker).toList();
  }

  /**
   * A source's task has the number of its replica, and so of the sender that reads its partition.
   */
  private boolean isCutOff(ConnectorRole role, int replica) {
    return switch (role) {
      case RECEIVER -> paths.hasNoSender(replica);
      case READER ->
          !paths.reports().isEmpty()
              && running(ConnectorRole.RECEIVER)
                  .allMatch(receiver -> paths.missingSenders(receiver.id()).contains(replica));
      default -> false;
    };
  }

  private Stream<Task> running(ConnectorRole role) {
    return Stream.ofNullable(connectors.get(role))
        .flatMap(each -> each.tasks().stream())
        .filter(Task::runs);
  }
}
