package io.picsou.cli.status;

import io.picsou.cli.status.WorkerJmx.Bean;
import io.picsou.standby.pair.rest.RegisteredConnector.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether all connectors keep up.
 *
 * @param problems one sentence for each failure, stall or excessive lag
 * @param unknown one sentence for each thing that could not be determined
 */
record Verdict(List<String> problems, List<String> unknown) {
  /**
   * The thresholds above which a lag is a problem.
   *
   * @param entries the maximum lag in entries
   * @param seconds the maximum lag in seconds, and the maximum time since a task's last success
   * @param ageSeconds the maximum age of a copy, or 0 if its age does not matter
   * @param needsAge whether a copy of unknown age makes the verdict unknown, unless the primary's
   *     workers show its lag
   */
  record Limits(long entries, double seconds, double ageSeconds, boolean needsAge) {
    Limits(long entries, double seconds, double ageSeconds) {
      this(entries, seconds, ageSeconds, /* needsAge= */ false);
    }
  }

  static Verdict of(Status status, Limits limits) {
    List<String> problems = new ArrayList<>(status.unreachable());
    List<Bean> embedded =
        status.metrics().stream()
            .filter(bean -> bean.type().equals(RunStatistics.CONNECTOR))
            .toList();
    embedded.stream()
        .filter(bean -> !ConnectorStatus.RUNNING.equals(bean.metrics().get("State")))
        .forEach(bean -> problems.add(bean.tags().get("name") + " has failed. Its log says why."));
    if (status.connectors().isEmpty() && embedded.isEmpty() && status.unreachable().isEmpty()) {
      problems.add("No Picsou connector is registered there.");
    }
    for (ConnectorStatus each : status.connectors()) {
      addFailures(each, problems);
      Long lag = status.slowest(each) == null ? status.lag(each) : null;
      if (lag != null && lag > limits.entries()) {
        problems.add(lags(each.name(), lag, 0));
      }
    }
    status.metrics().stream()
        .filter(bean -> !bean.type().equals(WorkerJmx.TASK))
        .collect(Collectors.groupingBy(Verdict::name, LinkedHashMap::new, Collectors.toList()))
        .forEach((name, replicas) -> addLags(status, name, replicas, limits, problems));
    status.metrics().stream()
        .filter(bean -> bean.type().equals(WorkerJmx.STALL))
        .forEach(bean -> problems.add(stalled(bean)));
    problems.addAll(differences(status));
    status.metrics().forEach(bean -> addMissingPeers(status, bean, problems));
    for (CopyStatus copy : status.copiesByKnownAges()) {
      if (limits.ageSeconds() > 0
          && copy.ageSeconds() != null
          && copy.ageSeconds() > limits.ageSeconds()) {
        problems.add(
            String.format(
                Locale.ROOT,
                "The copy of %s is older than %,.0f s.",
                copy.connector(),
                limits.ageSeconds()));
      }
    }
    return new Verdict(problems, unknown(status, limits));
  }

  boolean everythingKeepsUp() {
    return problems.isEmpty() && unknown.isEmpty();
  }

  static void addFailures(ConnectorStatus connector, List<String> problems) {
    String name = connector.name();
    if (!connector.state().equals(ConnectorStatus.RUNNING) && !connector.runs()) {
      problems.add("%s is %s.".formatted(name, word(connector.state())));
    } else if (connector.tasks().isEmpty()) {
      problems.add("%s has no task.".formatted(name));
    }
    // Tasks are meant to keep running while the connector's own instance is unassigned or failed.
    boolean isHalted = connector.state().equals("STOPPED") || connector.state().equals("PAUSED");
    for (Task task : connector.tasks()) {
      String location = "task %s at %s".formatted(task.id(), task.worker());
      if (task.error() != null) {
        problems.add("%s has failed: %s (%s)".formatted(name, task.error(), location));
      } else if (task.runs() ? isHalted : !task.state().equals(connector.state())) {
        problems.add("A task of %s is %s (%s).".formatted(name, word(task.state()), location));
      }
    }
  }

  /** Reports the largest lag among the replicas. */
  private static void addLags(
      Status status, String name, List<Bean> replicas, Limits limits, List<String> problems) {
    long entries =
        replicas.stream()
            .map(status::lag)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(0L);
    double seconds = longest(replicas, "LagSeconds");
    if (entries > limits.entries() || seconds > limits.seconds()) {
      problems.add(lags(name, entries, seconds));
    }
    double sinceSuccess = longest(replicas, "SecondsSinceSuccess");
    if (sinceSuccess > limits.seconds()) {
      problems.add(String.format(Locale.ROOT, "%s got no answer for %.0f s.", name, sinceSuccess));
    }
  }

  /**
   * Describes each replica whose log differs once. All receivers see the same difference, but may
   * locate it at different entries, of which the earliest counts.
   */
  private static List<String> differences(Status status) {
    Map<String, String> byReplica = new TreeMap<>();
    status.metrics().stream()
        .filter(bean -> bean.number("DifferingEntry") > 0)
        .sorted(Comparator.comparingLong(bean -> bean.number("DifferingEntry")))
        .forEach(bean ->
            byReplica.putIfAbsent(
                bean.tags().get("link") + " " + bean.tags().get("peer"),
                String.valueOf(bean.metrics().get("Difference"))));
    return byReplica.values().stream().distinct().toList();
  }

  private static double longest(List<Bean> replicas, String metric) {
    return replicas.stream().mapToDouble(bean -> bean.seconds(metric)).max().orElse(0);
  }

  /**
   * Reports an endpoint that reaches at most half of the other cluster. An idle link shows no lag,
   * but would stall.
   */
  private static void addMissingPeers(Status status, Bean bean, List<String> problems) {
    if (!bean.type().equals("sender") && !bean.type().equals("receiver")) {
      return;
    }
    String others = bean.type().equals("sender") ? "receiver" : "sender";
    List<Bean> peers =
        status.metrics().stream()
            .filter(peer -> peer.type().equals(bean.type() + "-peer"))
            .filter(peer -> peer.tags().entrySet().containsAll(bean.tags().entrySet()))
            .filter(peer -> peer.tags().get("peer").startsWith(others))
            .toList();
    long connected = peers.stream().filter(peer -> peer.number("Connected") > 0).count();
    if (!peers.isEmpty() && 2 * connected <= peers.size()) {
      problems.add(
          "%s is connected to %s of %s %ss."
              .formatted(name(bean), connected, peers.size(), others));
    }
  }

  private static List<String> unknown(Status status, Limits limits) {
    List<String> unknown = new ArrayList<>();
    Map<String, TreeSet<String>> unseen = new TreeMap<>();
    for (ConnectorStatus each : status.connectors()) {
      List<Task> hidden =
          each.tasks().stream().filter(task -> task.runs() && !status.shows(each, task)).toList();
      hidden.forEach(
          task -> unseen.computeIfAbsent(task.worker(), w -> new TreeSet<>()).add(each.name()));
      boolean lacksMetrics = each.runs() && status.slowest(each) == null;
      if (lacksMetrics && !each.unreadTopics().isEmpty()) {
        each.unreadTopics().forEach(topic -> unknown.add(unread(status, each, topic)));
      } else if (lacksMetrics && hidden.isEmpty()) {
        String topic = each.isSink() ? each.flow().topic() : null;
        unknown.add(
            "%s reports no metrics%s yet."
                .formatted(each.name(), topic == null ? "" : " for the topic " + topic));
      } else if (limits.needsAge() && lacksHeartbeat(status, each) && !status.showsSourceOf(each)) {
        unknown.add(
            each.name()
                + " has no usable heartbeat, so a slow link would go unnoticed. Name the primary's"
                + " workers too, or leave out --max-age-seconds.");
      }
    }
    unseen.forEach((worker, names) ->
        unknown.add(
            "To see how far worker %s is with %s, add its JMX address to --jmx."
                .formatted(worker, String.join(", ", names))));
    return unknown;
  }

  /** This is no failure, because the log may be empty, or its source may run elsewhere. */
  private static String unread(Status status, ConnectorStatus sink, String topic) {
    String sentence = "%s has read nothing from the topic %s".formatted(sink.name(), topic);
    List<String> written = status.writtenTopics(sink);
    if (written.contains(topic)) {
      return sentence + " yet.";
    }
    return sentence
        + ", and no Picsou source there writes to it. Check its setting topics."
        + (written.isEmpty() ? "" : " The sources write to " + String.join(", ", written) + ".");
  }

  private static boolean lacksHeartbeat(Status status, ConnectorStatus connector) {
    return connector.isEtcdSink()
        && status.slowest(connector) != null
        && status.copy(connector).ageSeconds() == null;
  }

  private static String stalled(Bean stall) {
    Object reason = stall.metrics().getOrDefault("Reason", "its log says why");
    if (stall.seconds("Seconds") < 1) {
      return "%s has a problem in partition %s: %s"
          .formatted(name(stall), stall.tags().get("partition"), reason);
    }
    return String.format(
        Locale.ROOT,
        "%s has made no progress in partition %s for %.0f s: %s",
        name(stall),
        stall.tags().get("partition"),
        stall.seconds("Seconds"),
        reason);
  }

  private static String lags(String what, long entries, double seconds) {
    String age = seconds > 0 ? String.format(Locale.ROOT, " or %.1f s", seconds) : "";
    return String.format(Locale.ROOT, "%s is %,d entries%s behind.", what, entries, age);
  }

  /** Returns the display name of the connector or link endpoint that a bean describes. */
  static String name(Bean bean) {
    String connector = bean.tags().get("connector");
    return connector != null
        ? connector
        : "%s %s of link %s"
            .formatted(bean.type(), bean.tags().get("replica"), bean.tags().get("link"));
  }

  static String word(String state) {
    return state.toLowerCase(Locale.ROOT);
  }
}
