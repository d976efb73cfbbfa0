package io.picsou.standby.pair.logs;

import static io.picsou.standby.pair.model.ConnectorRole.READER;
import static io.picsou.standby.pair.model.ConnectorRole.RECEIVER;
import static io.picsou.standby.pair.model.ConnectorRole.SENDER;
import static io.picsou.standby.pair.model.ConnectorRole.WRITER;

import io.picsou.common.connect.WorkerMessage;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.LogAndCopy;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.rest.RegisteredConnector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells how far the copies of a log are behind, or which hop is broken and why. Immutable. */
public record LogStatus(LinkView view) {
  private static final List<ConnectorRole> HOPS = List.of(READER, SENDER, RECEIVER, WRITER);

  /** Returns the last entry that a majority of the readers has read. */
  public long logEntries() {
    return ofMajority("LastEntry");
  }

  /** Returns how many bytes of the log follow that entry. */
  public long unreadBytes() {
    return ofMajority("LagBytes");
  }

  long ofMajority(String metric) {
    List<Long> values =
        view.replicas(READER).values().stream()
            .map(bean -> bean.number(metric))
            .sorted(Comparator.reverseOrder())
            .toList();
    return values.isEmpty() ? 0 : values.get(values.size() / 2);
  }

  /** Returns the last entry that all copies have. */
  public long copiedEntries() {
    return IntStream.range(0, link().to().replicas())
        .mapToLong(replica -> lastEntry(WRITER, replica))
        .min()
        .orElseThrow();
  }

  /** Returns the last entry that has reached all receivers. A new link's copies may be ahead. */
  public long receivedEntries() {
    return IntStream.range(0, link().to().replicas())
        .mapToLong(replica -> lastEntry(RECEIVER, replica))
        .min()
        .orElseThrow();
  }

  /** Returns the number of entries that have been read, and that a copy lacks. */
  public long entriesBehind() {
    return Math.max(0, logEntries() - copiedEntries());
  }

  /** Returns the age of the oldest entry that waits for the link or for a copy. */
  public double secondsBehind() {
    return Stream.of(SENDER, RECEIVER, WRITER)
        .flatMap(role -> view.replicas(role).values().stream())
        .mapToDouble(bean -> Double.parseDouble(bean.text("LagSeconds")))
        .max()
        .orElse(0);
  }

  /** Returns whether all senders have opened their link, which they do at their first record. */
  public boolean haveSendersOpened() {
    return logEntries() == 0
        || view.ofType("sender").map(bean -> bean.number("replica")).distinct().count()
            >= link().from().replicas();
  }

  private long lastEntry(ConnectorRole role, int replica) {
    WorkerMessage bean = view.replicas(role).get(replica);
    return bean == null ? 0 : bean.number("LastEntry");
  }

  /** Describes the lag. It has a meaning only if there are no {@link #problems}. */
  public String lag() {
    LogAndCopy files = new LogAndCopy(link().pair());
    String unread =
        unreadBytes() == 0
            ? ""
            : String.format(Locale.ROOT, " %,d bytes of the log are still unread.", unreadBytes());
    if (entriesBehind() > 0) {
      return "The copy at %s is %s behind the log at %s.%s"
          .formatted(link().to(), files.count(entriesBehind()), link().from(), unread);
    }
    return unread.isEmpty()
        ? "The copy at %s is up to date with the log at %s, which has %s."
            .formatted(link().to(), link().from(), files.count(logEntries()))
        : "The copy at %s has %s.%s".formatted(link().to(), files.count(logEntries()), unread);
  }

  /**
   * Returns a sentence for each fault. A broken hop stalls others too, so a symptom is listed only
   * if no cause is known.
   */
  public List<String> problems() {
    if (view.connectors().values().stream().allMatch(RegisteredConnector::isStopped)) {
      return List.of(
          "The link is %s. %s"
              .formatted(view.connectors().isEmpty() ? "not registered" : "stopped", start()));
    }
    List<String> problems = new ArrayList<>(LinkView.otherPaths(link(), view.connectors()));
    HOPS.forEach(role -> ofConnector(role).ifPresent(problems::add));
    problems.addAll(reportedFaults());
    if (problems.isEmpty()) {
      Stream.<Optional<String>>concat(
              HOPS.stream().map(this::silentReplica), Stream.of(connection(), stall(SENDER)))
          .flatMap(Optional::stream)
          .findFirst()
          .ifPresent(problems::add);
    }
    return problems;
  }

  /** Returns the faults that tasks have found themselves. No normal start shows any of them. */
  public List<String> reportedFaults() {
    List<String> faults = new ArrayList<>(differences());
    Stream.of(READER, RECEIVER, WRITER).forEach(role -> stall(role).ifPresent(faults::add));
    if (faults.isEmpty()) {
      surplus().ifPresent(faults::add);
    }
    return faults;
  }

  /** Finds a copy that is longer than every replica of the log, as after a restore of the log. */
  private Optional<String> surplus() {
    Collection<WorkerMessage> readers = view.replicas(READER).values();
    if (readers.size() < link().from().replicas()
        || readers.stream().anyMatch(bean -> bean.number("LagBytes") > 0)) {
      return Optional.empty();
    }
    long end = readers.stream().mapToLong(bean -> bean.number("LastEntry")).max().orElseThrow();
    LogAndCopy files = new LogAndCopy(link().pair());
    return view.replicas(WRITER).keySet().stream()
        .filter(copy -> lastEntry(WRITER, copy) > end)
        .map(copy ->
            "Copy %s has %s, but the log has only %s. Check whether the log was restored or replaced."
                .formatted(copy, files.count(lastEntry(WRITER, copy)), files.count(end)))
        .findFirst();
  }

  private Optional<String> ofConnector(ConnectorRole role) {
    RegisteredConnector connector = view.connectors().get(role);
    if (connector == null || connector.isStopped()) {
      return Optional.of(
          "%s is %s. %s"
              .formatted(name(role), connector == null ? "not registered" : "stopped", start()));
    }
    if (!connector.failures().isEmpty()) {
      return Optional.of(connector.failures().get(0));
    }
    RegisteredConnector source = view.connectors().get(sourceOf(role));
    if (!role.isSource()
        && source != null
        && !connector.setting("topics").equals(source.setting("topic"))) {
      return Optional.of(
          "%s reads the topic %s, but %s writes %s. %s"
              .formatted(
                  name(role),
                  connector.setting("topics"),
                  source.name(),
                  source.setting("topic"),
                  start()));
    }
    if (connector.tasks().isEmpty()) {
      return Optional.of(name(role) + " has no task.");
    }
    return connector.tasks().stream()
        .filter(task -> !task.runs())
        .map(task ->
            "Task %s of %s is %s, and was last at the worker %s."
                .formatted(
                    task.id(), name(role), task.state().toLowerCase(Locale.ROOT), task.worker()))
        .findFirst();
  }

  private static ConnectorRole sourceOf(ConnectorRole sink) {
    return sink == SENDER ? READER : RECEIVER;
  }

  /** The receivers may locate a difference at different entries, of which the earliest counts. */
  private List<String> differences() {
    Map<String, String> bySender = new TreeMap<>();
    view.ofType("receiver-peer")
        .filter(bean -> bean.number("DifferingEntry") > 0)
        .sorted(Comparator.comparingLong(bean -> bean.number("DifferingEntry")))
        .forEach(bean -> bySender.putIfAbsent(bean.text("peer"), bean.text("Difference")));
    return bySender.values().stream().distinct().toList();
  }

  private Optional<String> stall(ConnectorRole role) {
    return view.of(role, "stall")
        .map(bean ->
            "Replica %s of %s has a problem: %s"
                .formatted(bean.text("partition"), name(role), bean.text("Reason")))
        .findFirst();
  }

  /** A source creates its topic with the first record, and until then its sink has no partition. */
  private Optional<String> silentReplica(ConnectorRole role) {
    return IntStream.range(0, link().sideOf(role).replicas())
        .filter(replica -> !view.replicas(role).containsKey(replica))
        .filter(replica -> role.isSource() || lastEntry(sourceOf(role), replica) > 0)
        .mapToObj(replica -> describeSilence(role, replica))
        .findFirst();
  }

  private String describeSilence(ConnectorRole role, int replica) {
    String unlisted =
        view.unlisted().isEmpty()
            ? ""
            : " It may also run on a worker that was not reached. Add %s to %s.workers."
                .formatted(String.join(", ", view.unlisted()), link().sideOf(role));
    if (role.isSource()) {
      return "Replica %s of %s has not started yet.%s".formatted(replica, name(role), unlisted);
    }
    return "%s does not read partition %s of the topic %s. Unless its tasks are still starting, that topic is missing, or they may not read it.%s"
        .formatted(name(role), replica, view.connectors().get(role).setting("topics"), unlisted);
  }

  /**
   * Reports a sender that reaches at most half of the receivers, even if it has nothing to send.
   */
  private Optional<String> connection() {
    Map<String, Map<String, WorkerMessage>> paths = new TreeMap<>();
    view.ofType("sender-peer")
        .filter(bean -> bean.text("peer").startsWith("receiver"))
        .forEach(bean ->
            paths
                .computeIfAbsent(bean.text("replica"), sender -> new TreeMap<>())
                .put(bean.text("peer"), bean));
    for (Map<String, WorkerMessage> ofSender : paths.values()) {
      List<WorkerMessage> down =
          ofSender.values().stream().filter(bean -> bean.number("Connected") == 0).toList();
      if (2 * down.size() >= ofSender.size()) {
        WorkerMessage path = down.get(0);
        return Optional.of(
            "Replica %s of %s does not reach %s at %s: %s"
                .formatted(
                    path.text("replica"),
                    name(SENDER),
                    path.text("peer").replace('-', ' '),
                    link().to(),
                    path.text("State")));
      }
    }
    return Optional.empty();
  }

  private String start() {
    return "Run: picsou connect start " + link().pair().argument();
  }

  private String name(ConnectorRole role) {
    return link().name(role);
  }

  private PairLink link() {
    return view.link();
  }
}
