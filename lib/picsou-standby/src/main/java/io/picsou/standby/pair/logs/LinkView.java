package io.picsou.standby.pair.logs;

import io.picsou.common.connect.MetricsReport;
import io.picsou.common.connect.WorkerMessage;
import io.picsou.common.metrics.PositionMetrics;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.file.FileConfig;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connectors of a link of log files, and the metrics of their tasks. Immutable.
 *
 * @param connectors those that exist. The tasks of workers that do not answer are UNREACHABLE
 * @param beans one message for each MBean. It may occur more than once
 * @param unlisted the workers that run tasks, and that the pair file does not name directly
 */
public record LinkView(
    PairLink link,
    Map<ConnectorRole, RegisteredConnector> connectors,
    List<WorkerMessage> beans,
    List<String> unlisted) {

  /** A load balancer passes each request to any of its workers. */
  private static final int MAX_ROUNDS = 20;

  /** Asks the workers of one side for the metrics of its connectors. */
  public static LinkView ask(
      ConnectCluster workers,
      PairLink link,
      PairSide side,
      Map<ConnectorRole, RegisteredConnector> found)
      throws InterruptedException {
    List<String> unlisted =
        found.values().stream()
            .flatMap(each -> each.tasks().stream())
            .filter(Task::runs)
            .map(Task::worker)
            .distinct()
            .filter(id -> side.addresses().stream().noneMatch(each -> each.isWorker(id)))
            .toList();
    String names =
        found.values().stream()
            .flatMap(each -> Stream.of(each.name(), each.setting(PairLink.LINK)))
            .filter(name -> !name.isEmpty())
            .collect(Collectors.joining(","));
    WorkerMessage question = WorkerMessage.of(Map.of(MetricsReport.NAMES, names));
    List<WorkerMessage> beans = new ArrayList<>();
    LinkView view = new LinkView(link, found, beans, unlisted);
    int rounds = found.isEmpty() ? 0 : unlisted.isEmpty() ? 1 : MAX_ROUNDS;
    for (int round = 0; round < rounds && !view.showsAllReplicas(); round++) {
      beans.addAll(
          Questions.ask(workers, link, ConnectorRole.RECEIVER, MetricsReport.SETTING, question));
    }
    return view;
  }

  private boolean showsAllReplicas() {
    return connectors.keySet().stream()
        .allMatch(role -> replicas(role).size() >= link.sideOf(role).replicas());
  }

  /** Combines the views of several sides. */
  public static LinkView of(PairLink link, Collection<LinkView> sides) {
    Map<ConnectorRole, RegisteredConnector> connectors = new EnumMap<>(ConnectorRole.class);
    sides.forEach(side -> connectors.putAll(side.connectors()));
    return new LinkView(
        link,
        connectors,
        sides.stream().flatMap(side -> side.beans().stream()).toList(),
        sides.stream().flatMap(side -> side.unlisted().stream()).distinct().toList());
  }

  /** Returns the latest main metrics of each replica that runs with its connector's settings. */
  public SortedMap<Integer, WorkerMessage> replicas(ConnectorRole role) {
    SortedMap<Integer, WorkerMessage> all = new TreeMap<>();
    if (role == ConnectorRole.RECEIVER) {
      ofType("receiver").forEach(bean -> all.put((int) bean.number("replica"), bean));
    } else {
      of(role, role.isSource() ? "source" : "sink")
          .forEach(bean -> all.put((int) bean.number("partition"), bean));
    }
    // A task that is stopping may have withdrawn its revision already.
    all.keySet()
        .removeIf(replica ->
            revision(role) > 0 && !revisions(role, replica).equals(Set.of(revision(role))));
    return all;
  }

  private long revision(ConnectorRole role) {
    RegisteredConnector connector = connectors.get(role);
    return connector == null ? 0 : PositionMetrics.revision(connector.settings());
  }

  /** Returns the revisions of the settings with which tasks run a replica. */
  private Set<Long> revisions(ConnectorRole role, long replica) {
    return ofType("position")
        .filter(bean ->
            bean.text("name").equals(link.name(role)) && bean.number("partition") == replica)
        .map(bean -> bean.number("Revision"))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the beans of a connector's tasks, in the order of their partitions. It leaves out tasks
   * that still have earlier settings.
   */
  Stream<WorkerMessage> of(ConnectorRole role, String type) {
    return ofType(type)
        .filter(bean -> bean.text("connector").equals(link.name(role)))
        .filter(bean ->
            revisions(role, bean.number("partition")).stream()
                .noneMatch(each -> each < revision(role)))
        .sorted(Comparator.comparingLong(bean -> bean.number("partition")));
  }

  Stream<WorkerMessage> ofType(String type) {
    return beans.stream().filter(bean -> bean.text("type").equals(type));
  }

  /**
   * Fails unless the command has registered the connectors for this pair. The connectors of each
   * link must have its log or its copy, and a sender without receivers must send to its other side.
   */
  public static void requireOwn(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    for (RegisteredConnector connector : found.values()) {
      String id = connector.setting(PairLink.OWNER);
      Map<ConnectorRole, RegisteredConnector> ofLink = new EnumMap<>(found);
      ofLink.values().removeIf(each -> !each.setting(PairLink.OWNER).equals(id));
      long withPath = ofLink.keySet().stream().filter(LinkView::hasFile).count();
      if (id.isEmpty()
          || (withPath > 0 && otherPaths(link, ofLink).size() == withPath)
          || sendsElsewhere(link, ofLink)) {
        throw RsmException.fatal(
            "The workers run %s for other files or receivers than %s names, or somebody has registered it by hand. Nothing was changed. For a second link, set %s in the file."
                .formatted(connector.name(), link.pair().file(), LogAndCopy.NAME));
      }
    }
  }

  private static boolean sendsElsewhere(
      PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    RegisteredConnector sender = found.get(ConnectorRole.SENDER);
    return sender != null
        && Collections.disjoint(found.keySet(), link.rolesAt(link.to()))
        && Collections.disjoint(
            PairSide.items(sender.setting(PairSide.RECEIVER_ADDRESSES)),
            PairSide.items(link.to().receiverAddresses()));
  }

  private static boolean hasFile(ConnectorRole role) {
    return role == ConnectorRole.READER || role == ConnectorRole.WRITER;
  }

  /** Returns a sentence for the reader and for the writer, if the pair file has another path. */
  public static List<String> otherPaths(
      PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    List<String> sentences = new ArrayList<>();
    found.forEach((role, connector) -> {
      String wanted = new LogAndCopy(link.pair()).path(link.sideOf(role));
      String path = connector.setting(FileConfig.PATH);
      if (hasFile(role) && !path.equals(wanted)) {
        sentences.add(
            "%s uses %s, but %s names %s."
                .formatted(connector.name(), path, link.pair().file(), wanted));
      }
    });
    return sentences;
  }
}
