package io.picsou.standby.pair.control;

import io.picsou.common.connect.PathReport;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorType;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the receivers report of their connections to the senders. A task is RUNNING without any, and
 * a receiver that is cut off still gets all entries from its peers. Immutable.
 */
public record LinkPaths(Set<PathReport> reports) {
  public static final LinkPaths UNKNOWN = new LinkPaths(Set.of());

  /** A load balancer passes each request to any of its workers. */
  private static final int MAX_ROUNDS = 20;

  /** Asks the workers of the receivers, until all that run have reported. */
  public static LinkPaths ask(ConnectCluster workers, RegisteredConnector receivers)
      throws InterruptedException {
    Map<String, String> question =
        Map.of(
            "connector.class",
            ConnectorType.PICSOU_SOURCE.className(),
            PathReport.SETTING,
            receivers.setting(PairLink.LINK));
    Set<Integer> silent = new HashSet<>();
    receivers.tasks().stream().filter(Task::runs).forEach(task -> silent.add(task.id()));
    Set<PathReport> reports = new HashSet<>();
    for (int round = 0; round < MAX_ROUNDS && !silent.isEmpty(); round++) {
      Optional<List<String>> answers =
          workers.recommendedValues(receivers.name(), question, PathReport.SETTING);
      if (answers.isEmpty()) {
        break;
      }
      answers.get().forEach(text -> PathReport.parse(text).ifPresent(reports::add));
      reports.forEach(each -> silent.remove(each.receiver()));
    }
    return new LinkPaths(Set.copyOf(reports));
  }

  /** Whether a receiver is known to be connected to all senders. */
  boolean hasAllSenders(int receiver) {
    return reports.stream().anyMatch(each -> each.receiver() == receiver)
        && missingSenders(receiver).isEmpty();
  }

  /** Whether a receiver is known to be connected to no sender. */
  boolean hasNoSender(int receiver) {
    return !missingSenders(receiver).isEmpty()
        && reports.stream().noneMatch(each -> each.receiver() == receiver && each.isConnected());
  }

  /** Returns the senders that a receiver is known not to be connected to. */
  List<Integer> missingSenders(int receiver) {
    return reports.stream()
        .filter(each -> each.receiver() == receiver && !each.isConnected())
        .map(PathReport::sender)
        .sorted()
        .toList();
  }
}
