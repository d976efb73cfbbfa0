package io.picsou.standby.pair.control;

import io.picsou.common.connect.OffsetLinkSetting;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.rsm.RsmException;
import io.picsou.standby.failover.Replication;
import io.picsou.standby.pair.check.AcceptedSettings;
import io.picsou.standby.pair.check.Finding;
import io.picsou.standby.pair.check.OffsetsLogin;
import io.picsou.standby.pair.check.Precedents;
import io.picsou.standby.pair.check.Preflight;
import io.picsou.standby.pair.check.TopicReplication;
import io.picsou.standby.pair.check.Tuning;
import io.picsou.standby.pair.model.ConnectCluster;
import io.picsou.standby.pair.model.ConnectorRole;
import io.picsou.standby.pair.model.EtcdConnection;
import io.picsou.standby.pair.model.PairLink;
import io.picsou.standby.pair.model.PairSide;
import io.picsou.standby.pair.model.ProgressOutput;
import io.picsou.standby.pair.planner.Action.Call;
import io.picsou.standby.pair.rest.RegisteredConnector;
import io.picsou.standby.pair.rest.RestResponse.Offset;
import io.picsou.standby.pair.rest.WorkerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sends the requests for a link's connectors to the workers of both sides, and prints each change.
 * {@link Reconciler} decides which ones are needed. Not thread-safe.
 */
public final class PairWorkers {
  /** Ends the name of a stopped copy, which keeps a connector's settings while that is deleted. */
  private static final String BACKUP = "-backup";

  private final Map<PairSide, ConnectCluster> workers;
  private final Function<PairSide, EtcdConnection> etcd;
  private final Set<Finding> warnings = new HashSet<>();
  private final Precedents precedents = new Precedents();
  private final ProgressOutput out;
  private Replication.Lock lock = () -> {};

  /**
   * @param etcd is used only for checks
   */
  PairWorkers(
      Map<PairSide, ConnectCluster> workers,
      Function<PairSide, EtcdConnection> etcd,
      ProgressOutput out) {
    this.workers = Map.copyOf(workers);
    this.etcd = etcd;
    this.out = out;
  }

  public ConnectCluster at(PairSide side) {
    return workers.get(side);
  }

  /** Makes each later change depend on a lock. */
  void guardWith(Replication.Lock held) {
    lock = held;
  }

  void requireLock() throws InterruptedException {
    lock.requireHeld();
  }

  /** See {@link Precedents#expect}. */
  void expect(Collection<RegisteredConnector> connectors) {
    precedents.expect(connectors);
  }

  /** Returns the workers of a connector that is about to be changed. */
  private ConnectCluster forChange(PairLink link, ConnectorRole role) throws InterruptedException {
    if (link.pair().isDeclared()) {
      throw new IllegalStateException("only a deployment may change " + link.name(role));
    }
    requireLock();
    return at(link.sideOf(role));
  }

  static String backupName(PairLink link, ConnectorRole role) {
    return link.name(role) + BACKUP;
  }

  /** Prints one line. */
  void say(String line) {
    out.say(line);
  }

  /**
   * Returns those connectors of a link that exist.
   *
   * @param where selects the sides whose workers are queried
   */
  Map<ConnectorRole, RegisteredConnector> find(PairLink link, Predicate<PairSide> where)
      throws InterruptedException {
    Map<PairSide, Map<String, RegisteredConnector>> all = new HashMap<>();
    for (Map.Entry<PairSide, ConnectCluster> each : workers.entrySet()) {
      if (where.test(each.getKey())) {
        all.put(each.getKey(), each.getValue().connectors());
      }
    }
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : ConnectorRole.values()) {
      RegisteredConnector connector =
          all.getOrDefault(link.sideOf(role), Map.of()).get(link.name(role));
      if (connector != null) {
        found.put(role, connector);
      }
    }
    return found;
  }

  Map<ConnectorRole, RegisteredConnector> find(PairLink link) throws InterruptedException {
    return find(link, side -> true);
  }

  /** Like {@link #find}, but a backup stands in for a connector that was being moved. */
  Map<ConnectorRole, RegisteredConnector> findOrBackups(PairLink link, PairSide side)
      throws InterruptedException {
    Map<String, RegisteredConnector> all = at(side).connectors();
    Map<ConnectorRole, RegisteredConnector> found = new EnumMap<>(ConnectorRole.class);
    for (ConnectorRole role : link.rolesAt(side)) {
      found.computeIfAbsent(
          role, key -> all.getOrDefault(link.name(role), all.get(backupName(link, role))));
    }
    return found;
  }

  /** Like {@link #find}, but the tasks of workers that do not answer are UNREACHABLE. */
  public Map<ConnectorRole, RegisteredConnector> observe(PairLink link, PairSide side)
      throws InterruptedException {
    Map<ConnectorRole, RegisteredConnector> found = find(link, side::equals);
    Set<WorkerAddress> lost = at(side).unreachable().keySet();
    found.replaceAll((role, connector) -> connector.withLostWorkers(lost));
    return found;
  }

  /** Returns the other connectors that write to a side's etcd cluster. */
  List<RegisteredConnector> otherEtcdSinks(PairLink link, PairSide side)
      throws InterruptedException {
    String members = side.settings().get(EtcdConfig.ENDPOINTS);
    return workers.get(side).connectors().values().stream()
        .filter(each -> each.setting("connector.class").contains("EtcdSink"))
        .filter(each -> PairConnectors.overlap(members, each.setting(EtcdConfig.ENDPOINTS)))
        .filter(each -> !each.name().equals(link.name(ConnectorRole.WRITER)))
        .toList();
  }

  /** Fails if a link would take the topic or the ports of another one. */
  void refuseTakenResources(PairLink link) throws InterruptedException {
    for (ConnectorRole source : List.of(ConnectorRole.READER, ConnectorRole.RECEIVER)) {
      Map<String, Map<String, String>> registered = new HashMap<>();
      workers
          .get(link.sideOf(source))
          .connectors()
          .forEach((name, each) -> registered.put(name, each.settings()));
      Neighbors.check(link, source, registered);
    }
  }

  /** Whether the login may not register the connectors of a link. It changes nothing. */
  boolean forbidsRegistering(PairLink link) throws InterruptedException {
    for (ConnectorRole role : List.of(ConnectorRole.READER, ConnectorRole.WRITER)) {
      ConnectCluster cluster = at(link.sideOf(role));
      String name = link.name(role);
      // Another command might register the real name meanwhile. It is tried only for gateways that
      // allow single names.
      if (cluster.forbidsChangesOf(name + "-permission-check")
          && (cluster.connectors().containsKey(name) || cluster.forbidsChangesOf(name))) {
        return true;
      }
    }
    return false;
  }

  /** A new check of both sides. */
  public Preflight preflight() {
    return new Preflight(workers, etcd, precedents);
  }

  /**
   * Runs the checks of {@code picsou connect check} for one direction, and prints their warnings.
   * Changes nothing.
   *
   * @throws RsmException with one line for each error; retriable if a side is unreachable
   */
  void validate(PairLink link) throws InterruptedException {
    Preflight preflight = preflight();
    preflight.check(link);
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
      out.say(finding.toString());
    }
  }

  /** A connector's settings without the defaults that its workers forbid. */
  Map<String, String> accepted(PairLink link, ConnectorRole role) throws InterruptedException {
    return AcceptedSettings.negotiate(at(link.sideOf(role)), link, role, precedents).settings();
  }

  /** Like {@link #accepted}, with the settings for a topic that is yet to be created. */
  Map<String, String> forNewTopic(PairLink link, ConnectorRole role) throws InterruptedException {
    return forNewTopic(link, role, Map.of());
  }

  /**
   * @param before the connector's present settings, whose choice stays if Kafka does not answer
   */
  Map<String, String> forNewTopic(PairLink link, ConnectorRole role, Map<String, String> before)
      throws InterruptedException {
    Map<String, String> settings = accepted(link, role);
    if (!role.isSource() || link.hasNamedTopic(role)) {
      return settings;
    }
    TopicReplication replication = TopicReplication.of(link, role, settings, /* inUse= */ null);
    // With a silent broker, this request may time out although that of the check has not.
    replication.findings().forEach(this::warnOnce);
    return replication.settingsAfter(TopicReplication.chosen(link, role, before));
  }

  /** Limits the tuning of Kafka's clients, in both directions, to what these connectors have. */
  void keepTuningOf(PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    precedents.keep(link, found);
  }

  /**
   * Returns new settings for the connectors that have failed at a {@link Tuning}, and warns of it.
   * They lack that default, so each one falls back only once.
   */
  Map<ConnectorRole, Map<String, String>> fallbacks(
      PairLink link, Map<ConnectorRole, RegisteredConnector> found) {
    Map<ConnectorRole, Map<String, String>> changed = new EnumMap<>(ConnectorRole.class);
    found.forEach((role, connector) ->
        Tuning.fallBack(link, role, connector, this::warnOnce)
            .ifPresent(settings -> changed.put(role, settings)));
    return changed;
  }

  /** The highest entry sequence in the committed offsets of a source connector; 0 if none. */
  long lastSequence(PairLink link, ConnectorRole role) throws InterruptedException {
    return offsets(link, role).stream().mapToLong(SourceOffsets::sequence).max().orElse(0);
  }

  /**
   * The committed offsets of a source connector's replicas, without those that earlier links have
   * left.
   */
  List<Map<String, Object>> offsets(PairLink link, ConnectorRole role) throws InterruptedException {
    RegisteredConnector source =
        link.pair().isDeclared() ? find(link, link.sideOf(role)::equals).get(role) : null;
    LinkId tiedTo = new LinkId(source == null ? "" : source.setting(OffsetLinkSetting.NAME));
    return stored(link, role).stream()
        .map(Offset::offset)
        .filter(offset -> {
          Object recorded = offset.get(OffsetLinkSetting.FIELD);
          return (recorded == null || link.id().isEmpty())
              ? tiedTo.ownsOffsetOf(recorded)
              : link.id().equals(recorded);
        })
        .toList();
  }

  private List<Offset> stored(PairLink link, ConnectorRole role) throws InterruptedException {
    return workers.get(link.sideOf(role)).offsets(link.name(role));
  }

  /**
   * Gives every replica of a stopped source connector the same offset, and deletes the offsets of
   * former replicas.
   *
   * @param offset empty to start at the beginning of the log
   */
  void moveReplicas(PairLink link, ConnectorRole role, Map<String, Object> offset)
      throws InterruptedException {
    List<Offset> offsets = new ArrayList<>();
    Map<String, String> settings = link.settings(role);
    String log = settings.getOrDefault("rsm.id", settings.get("picsou.sending.cluster"));
    for (int replica = 0; replica < link.sideOf(role).replicas(); replica++) {
      offsets.add(
          new Offset(SourceOffsets.partition(log, replica), offset.isEmpty() ? null : offset));
    }
    for (Offset old : stored(link, role)) {
      if (offsets.stream().noneMatch(each -> each.partition().equals(old.partition()))) {
        offsets.add(new Offset(old.partition(), null));
      }
    }
    forChange(link, role).alterOffsets(link.name(role), offsets);
    say("set the offsets of", link, role);
  }

  /**
   * Creates a connector of a new link in the state STOPPED. A source's offsets are reset. A sink
   * keeps those of a named topic, and skips the records of earlier links.
   */
  void create(PairLink link, ConnectorRole role) throws InterruptedException {
    register(link, role);
    if (role.isSource()) {
      deleteOffsets(link, role);
    }
  }

  /** Deletes the offsets of a stopped connector. For a sink, that deletes its consumer group. */
  void deleteOffsets(PairLink link, ConnectorRole role) throws InterruptedException {
    forChange(link, role).resetOffsets(link.name(role));
  }

  /** Registers a connector in the state STOPPED. It keeps the offsets that exist under its name. */
  void register(PairLink link, ConnectorRole role) throws InterruptedException {
    Map<String, String> settings = forNewTopic(link, role);
    forChange(link, role).create(link.name(role), settings);
    say("registered", link, role);
    chooseLogin(link, role, settings);
  }

  /** Chooses the {@link OffsetsLogin} again for each source that does not run. */
  void chooseLogins(PairLink link) throws InterruptedException {
    for (Map.Entry<ConnectorRole, RegisteredConnector> each : find(link).entrySet()) {
      if (!each.getValue().runsAllTasks()) {
        chooseLogin(link, each.getKey(), each.getValue().settings());
      }
    }
  }

  private void chooseLogin(PairLink link, ConnectorRole role, Map<String, String> settings)
      throws InterruptedException {
    if (OffsetsLogin.switchIfNeeded(forChange(link, role), link, role, settings)) {
      say("changed the consumer's login of", link, role);
    }
  }

  /** Sends a call that changes a connector. */
  void change(PairLink link, Call call) throws InterruptedException {
    ConnectorRole role = call.role();
    ConnectCluster cluster = forChange(link, role);
    String name = link.name(role);
    String done =
        switch (call.operation()) {
          case STOP -> {
            cluster.stop(name);
            yield "stopped";
          }
          case RESUME -> {
            cluster.resume(name);
            yield "started";
          }
          case CONFIGURE -> {
            cluster.change(name, call.settings());
            yield "changed the settings of";
          }
          case RESTART_FAILED -> {
            cluster.restartFailed(name);
            yield "restarted";
          }
          case COMMIT_OFFSETS ->
              cluster.restartIfAllowed(name) ? "restarted" : "skipped an optional restart of";
          case BACK_UP -> {
            cluster.create(backupName(link, role), call.settings());
            yield "looking for a new worker for";
          }
          case DELETE -> {
            cluster.remove(name);
            yield "removed";
          }
          case RESTORE -> {
            cluster.create(name, call.settings());
            yield "restored";
          }
          case DELETE_BACKUP -> {
            cluster.remove(backupName(link, role));
            yield "deleted the backup of";
          }
          default -> throw new IllegalArgumentException(call.operation() + " is no change");
        };
    say(done, link, role);
  }

  private void say(String what, PairLink link, ConnectorRole role) {
    out.say("  %s %s at %s".formatted(what, link.name(role), link.sideOf(role).name()));
  }
}
