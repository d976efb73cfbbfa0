package io.picsou.cli.connect;

import io.picsou.cli.connect.check.AcceptedSettings;
import io.picsou.cli.connect.check.Finding;
import io.picsou.cli.connect.check.Preflight;
import io.picsou.cli.connect.check.TopicReplication;
import io.picsou.cli.connect.pair.ConnectCluster;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.cli.connect.pair.Pair;
import io.picsou.cli.connect.pair.Side;
import io.picsou.cli.rest.RegisteredConnector;
import io.picsou.cli.rest.RegisteredConnector.Task;
import io.picsou.cli.rest.RestLogin;
import io.picsou.cli.rest.RestResponse.Offset;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds, creates, starts and stops a mirror's connectors at the workers of both sides, and prints
 * each change. Not thread-safe.
 */
final class PairWorkers {

  private static final long PAUSE_MILLIS = 200;

  /** How long the worker of a connector's instance normally needs to act on a new state. */
  private static final Duration INSTANCE_DELAY = Duration.ofSeconds(3);

  /** A source task fails 20 s after it has found that its partition does not exist. */
  private static final Duration FIRST_RECORD_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration OFFSETS_INTERVAL = Duration.ofSeconds(2);

  /** Ends the name of a stopped copy, which keeps a connector's settings while that is deleted. */
  private static final String BACKUP = "-backup";

  private final Map<Side, ConnectCluster> workers = new HashMap<>();
  private final Set<Finding> warnings = new HashSet<>();
  private final Consumer<String> out;
  private final Duration instanceDelay;

  PairWorkers(Pair pair, RestLogin login, Consumer<String> out) {
    pair.sides()
        .forEach(side -> workers.put(side, new ConnectCluster(side, login.security(), out)));
    this.out = out;
    this.instanceDelay = INSTANCE_DELAY;
  }

  PairWorkers(Map<Side, ConnectCluster> workers, Consumer<String> out, Duration instanceDelay) {
    this.instanceDelay = instanceDelay;
    this.workers.putAll(workers);
    this.out = out;
  }

  /** See {@link ConnectCluster#retryFor}. */
  void retryFor(Duration timeout, Side lost) {
    workers.forEach((side, cluster) -> cluster.retryFor(timeout, !side.equals(lost)));
  }

  /** Prints one line. */
  void say(String line) {
    out.accept(line);
  }

  /**
   * Returns those connectors of a mirror that exist.
   *
   * @param where selects the sides whose workers are queried
   */
  Map<ConnectorRole, RegisteredConnector> find(ConnectMirror mirror, Predicate<Side> where)
      throws InterruptedException {
    Map<Side, Map<String, RegisteredConnector>> all = new HashMap<>();
    for (Map.Entry<Side, ConnectCluster> each : workers.entrySet()) {
      if (where.test(each.getKey())) {
        all.put(each.getKey(), each.getValue().connectors());
      }
    }
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : ConnectorRole.values()) {
      RegisteredConnector connector =
          all.getOrDefault(mirror.sideOf(role), Map.of()).get(mirror.name(role));
      if (connector != null) {
        found.put(role, connector);
      }
    }
    return found;
  }

  Map<ConnectorRole, RegisteredConnector> find(ConnectMirror mirror) throws InterruptedException {
    return find(mirror, side -> true);
  }

  /** Like {@link #find}, but the tasks of workers that do not answer are UNREACHABLE. */
  Map<ConnectorRole, RegisteredConnector> observe(ConnectMirror mirror, Side side)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> found = find(mirror, side::equals);
    for (Map.Entry<ConnectorRole, RegisteredConnector> each : found.entrySet()) {
      RegisteredConnector connector = each.getValue();
      List<Task> lost = lostTasks(side, connector);
      List<Task> tasks = new ArrayList<>(connector.tasks());
      tasks.replaceAll(
          task ->
              task.runs() && lost.contains(task)
                  ? new Task(task.id(), task.worker(), "UNREACHABLE", null)
                  : task);
      each.setValue(
          new RegisteredConnector(
              connector.name(), connector.settings(), connector.instance(), tasks));
    }
    return found;
  }

  /** Returns the names of other connectors that write to a side's etcd cluster. */
  List<String> otherEtcdSinks(ConnectMirror mirror, Side side) throws InterruptedException {
    String members = side.settings().get(EtcdConfig.ENDPOINTS);
    return workers.get(side).connectors().values().stream()
        .filter(each -> each.setting("connector.class").contains("EtcdSink"))
        .filter(each -> PairConnectors.overlap(members, each.setting(EtcdConfig.ENDPOINTS)))
        .map(RegisteredConnector::name)
        .filter(name -> !name.equals(mirror.name(ConnectorRole.ETCD_SINK)))
        .toList();
  }

  /** Fails if a link would take the topic or the ports of another one. */
  void refuseTakenResources(ConnectMirror mirror) throws InterruptedException {
    for (ConnectorRole source : List.of(ConnectorRole.ETCD_SOURCE, ConnectorRole.PICSOU_SOURCE)) {
      Map<String, Map<String, String>> registered = new HashMap<>();
      workers
          .get(mirror.sideOf(source))
          .connectors()
          .forEach((name, each) -> registered.put(name, each.settings()));
      Neighbors.check(mirror, source, registered);
    }
  }

  /** A new check of both sides. */
  Preflight preflight() {
    return new Preflight(workers);
  }

  /**
   * Runs the checks of {@code picsou connect check} for one direction, and prints their warnings.
   * Changes nothing.
   *
   * @throws RsmException with one line for each error; retriable if a side is unreachable
   */
  void validate(ConnectMirror mirror) throws InterruptedException {
    Preflight preflight = preflight();
    preflight.check(mirror);
    List<Finding> findings = preflight.findings();
    findings.forEach(this::warnOnce);
    String errors =
        findings.stream()
            .filter(Finding::isError)
            .map(Finding::text)
            .collect(Collectors.joining(System.lineSeparator()));
    if (!errors.isEmpty()) {
      throw new RsmException(errors, preflight.sawUnreachableSide(), null);
    }
  }

  private void warnOnce(Finding finding) {
    if (finding.level() == Finding.Level.WARNING && warnings.add(finding)) {
      out.accept(finding.toString());
    }
  }

  /** A connector's settings without the defaults that its workers forbid. */
  Map<String, String> accepted(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return AcceptedSettings.negotiate(workers.get(mirror.sideOf(role)), mirror, role).settings();
  }

  /** Like {@link #accepted}, with the replication factor for a topic that is yet to be created. */
  Map<String, String> forNewTopic(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    Map<String, String> settings = accepted(mirror, role);
    if (role.isSource() && !mirror.hasNamedTopic(role)) {
      TopicReplication replication = TopicReplication.of(mirror, role, /* inUse= */ null);
      settings.putAll(replication.settings());
      // With a silent broker, this request may time out although that of the check has not.
      warnOnce(replication.finding());
    }
    return settings;
  }

  /** The highest entry sequence in the committed offsets of a source connector; 0 if none. */
  long lastSequence(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    return offsets(mirror, role).stream().mapToLong(SourceOffsets::sequence).max().orElse(0);
  }

  /** The committed offsets of a source connector's replicas. */
  List<Map<String, Object>> offsets(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return stored(mirror, role).orElse(List.of()).stream().map(Offset::offset).toList();
  }

  private Optional<List<Offset>> stored(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return workers.get(mirror.sideOf(role)).offsets(mirror.name(role));
  }

  /**
   * Gives every replica of a stopped source connector the same offset, and deletes the offsets of
   * former replicas.
   *
   * @param offset empty to start at the beginning of the log
   */
  void moveReplicas(ConnectMirror mirror, ConnectorRole role, Map<String, Object> offset)
      throws InterruptedException {
    List<Offset> offsets = new ArrayList<>();
    Map<String, String> settings = mirror.settings(role);
    String log = settings.getOrDefault("rsm.id", settings.get("picsou.sending.cluster"));
    for (int replica = 0; replica < mirror.sideOf(role).replicas(); replica++) {
      offsets.add(
          new Offset(SourceOffsets.partition(log, replica), offset.isEmpty() ? null : offset));
    }
    for (Offset old : stored(mirror, role).orElse(List.of())) {
      if (offsets.stream().noneMatch(each -> each.partition().equals(old.partition()))) {
        offsets.add(new Offset(old.partition(), null));
      }
    }
    workers.get(mirror.sideOf(role)).alterOffsets(mirror.name(role), offsets);
    say("set the offsets of", mirror, role);
  }

  /**
   * Waits until each replica has written to its partition, or a task has failed. One replica is
   * enough for the first copy, but a link stalls later if the others cannot write. The wait ends
   * when such a task would have failed.
   *
   * @param after the entry after which the topics begin
   */
  void awaitAllReplicas(ConnectMirror mirror, long after) throws InterruptedException {
    commitFirstOffsets(mirror, ConnectorRole.ETCD_SOURCE, after);
    commitFirstOffsets(mirror, ConnectorRole.PICSOU_SOURCE, after);
    long end = System.nanoTime() + FIRST_RECORD_TIMEOUT.toNanos();
    for (int round = 0; System.nanoTime() - end < 0; round++) {
      if ((haveWritten(mirror, ConnectorRole.ETCD_SOURCE, after)
              && haveWritten(mirror, ConnectorRole.PICSOU_SOURCE, after))
          || !failures(find(mirror)).isEmpty()) {
        return;
      }
      if (round == 1) {
        out.accept("  waiting for every replica to write to its partition of the topic");
      }
      Thread.sleep(OFFSETS_INTERVAL.toMillis());
    }
  }

  /** Restarts a new source that would otherwise show no offset for a minute, by default. */
  private void commitFirstOffsets(ConnectMirror mirror, ConnectorRole source, long after)
      throws InterruptedException {
    // New tasks would wait for the broker of a lost host, which pauses replication.
    if (!workers.get(mirror.sideOf(source)).unreachable().isEmpty()
        || haveWritten(mirror, source, after)
        || lastSequence(mirror, source) > after) {
      return;
    }
    RegisteredConnector connector = current(mirror, source);
    if (connector != null && !connector.isExactlyOnce() && connector.runsAllTasks()) {
      restart(mirror, source, /* onlyFailed= */ false);
    }
  }

  private boolean haveWritten(ConnectMirror mirror, ConnectorRole source, long after)
      throws InterruptedException {
    int replicas = mirror.sideOf(source).replicas();
    Predicate<Offset> isNew = each -> SourceOffsets.sequence(each.offset()) > after;
    return replicas == 1
        || stored(mirror, source).stream()
            .allMatch(all -> all.stream().filter(isNew).count() >= replicas);
  }

  /** Restarts a connector and its tasks, or only those that have failed. */
  void restart(ConnectMirror mirror, ConnectorRole role, boolean onlyFailed)
      throws InterruptedException {
    workers.get(mirror.sideOf(role)).restart(mirror.name(role), onlyFailed);
    say("restarted", mirror, role);
  }

  /**
   * Creates a connector of a new link in the state STOPPED. A source's offsets are reset. A sink
   * keeps those of a named topic, and skips the records of earlier links.
   */
  void create(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    String name = mirror.name(role);
    cluster.create(name, forNewTopic(mirror, role));
    if (role.isSource()) {
      cluster.resetOffsets(name);
    }
    say("registered", mirror, role);
  }

  /** Replaces the settings of a connector. */
  void change(ConnectMirror mirror, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    workers.get(mirror.sideOf(role)).change(mirror.name(role), settings);
    say("changed the settings of", mirror, role);
  }

  /** Starts a connector that is stopped or has failed. Returns false if it runs already. */
  boolean start(ConnectMirror mirror, ConnectorRole role, RegisteredConnector connector)
      throws InterruptedException {
    if (connector.isStopped() || (connector.tasks().isEmpty() && connector.failures().isEmpty())) {
      resume(mirror, role);
    } else if (!connector.failures().isEmpty()) {
      restart(mirror, role, /* onlyFailed= */ true);
    } else {
      return false;
    }
    return true;
  }

  /** Resumes a stopped connector. */
  void resume(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).resume(mirror.name(role));
    say("started", mirror, role);
  }

  /** Returns a connector, or null if it does not exist. */
  private RegisteredConnector current(ConnectMirror mirror, ConnectorRole role)
      throws InterruptedException {
    return workers.get(mirror.sideOf(role)).connectors().get(mirror.name(role));
  }

  /** See {@link ConnectCluster#lostTasks}. */
  List<Task> lostTasks(Side side, RegisteredConnector connector) throws InterruptedException {
    return workers.get(side).lostTasks(connector);
  }

  /**
   * Moves a connector's tasks to live workers. Connect delays the tasks of a lost worker by {@code
   * scheduled.rebalance.max.delay.ms}, but assigns new ones immediately.
   */
  void reassign(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    stop(mirror, role);
    resume(mirror, role);
    ensureTasks(mirror, role);
  }

  /** Makes sure that a connector that was resumed gets tasks. */
  void ensureTasks(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    long end = System.nanoTime() + instanceDelay.toNanos();
    while (true) {
      RegisteredConnector connector = current(mirror, role);
      if (connector == null || !connector.tasks().isEmpty() || !connector.failures().isEmpty()) {
        return;
      }
      if (System.nanoTime() - end >= 0) {
        ensureInstance(mirror, role);
        return;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /**
   * Registers and starts a connector again if its instance has no worker, because only the instance
   * creates and reconfigures tasks. Connect keeps the offsets under the connector's name.
   */
  void ensureInstance(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    String name = mirror.name(role);
    RegisteredConnector orphan = cluster.isOrphaned(name) ? current(mirror, role) : null;
    if (orphan == null) {
      return;
    }
    // Settings that the workers refuse could not be registered again.
    Map<String, String> errors = cluster.validate(name, orphan.settings()).orElse(Map.of());
    if (!errors.isEmpty()) {
      throw RsmException.fatal(
          "%s has lost its worker, and the others refuse its settings: %s".formatted(name, errors));
    }
    cluster.create(name + BACKUP, orphan.settings());
    stop(mirror, role);
    cluster.remove(name);
    cluster.create(name, orphan.settings());
    cluster.remove(name + BACKUP);
    say("found a new worker for", mirror, role);
    resume(mirror, role);
  }

  /**
   * Restores the connectors of a side that an interrupted {@link #ensureInstance} has deleted. They
   * are stopped afterwards.
   */
  void restoreBackups(ConnectMirror mirror, Side side) throws InterruptedException {
    ConnectCluster cluster = workers.get(side);
    Map<String, RegisteredConnector> all = cluster.connectors();
    for (ConnectorRole role : ConnectorRole.values()) {
      String name = mirror.name(role);
      RegisteredConnector backup = all.get(name + BACKUP);
      if (backup != null && mirror.sideOf(role).equals(side)) {
        if (!all.containsKey(name)) {
          cluster.create(name, backup.settings());
          say("restored", mirror, role);
        }
        cluster.remove(backup.name());
      }
    }
  }

  /**
   * Stops a connector, and waits until its tasks have ended. It keeps its offsets. The leader
   * removes the tasks, but only the instance reports STOPPED, and its worker may be lost.
   */
  void stop(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    ConnectCluster cluster = workers.get(mirror.sideOf(role));
    String name = mirror.name(role);
    RegisteredConnector connector = current(mirror, role);
    if (connector == null) {
      return;
    }
    // An instance without a worker still reports STOPPED after it was resumed.
    cluster.stop(name);
    if (connector.isStopped() && connector.tasks().isEmpty()) {
      return;
    }
    long end = System.nanoTime() + cluster.retryTimeout().toNanos();
    long reportDue = System.nanoTime() + instanceDelay.toNanos();
    while ((connector = current(mirror, role)) != null) {
      if (connector.tasks().isEmpty()
          && (connector.isStopped() || System.nanoTime() - reportDue >= 0)) {
        break;
      }
      if (System.nanoTime() - end > 0) {
        throw RsmException.fatal(
            "%s has not stopped within %d s; check the logs of %s's workers, then run this command again"
                .formatted(name, cluster.retryTimeout().toSeconds(), mirror.sideOf(role).name()));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    say("stopped", mirror, role);
  }

  /** Removes a connector that was stopped. */
  void remove(ConnectMirror mirror, ConnectorRole role) throws InterruptedException {
    workers.get(mirror.sideOf(role)).remove(mirror.name(role));
    say("removed", mirror, role);
  }

  private void say(String what, ConnectMirror mirror, ConnectorRole role) {
    out.accept("  %s %s at %s".formatted(what, mirror.name(role), mirror.sideOf(role).name()));
  }

  /** Returns one line for each distinct failure of the connectors and their tasks. */
  static List<String> failures(Map<ConnectorRole, RegisteredConnector> found) {
    return found.values().stream().flatMap(each -> each.failures().stream()).toList();
  }
}
