package io.picsou.cli.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.cli.connect.pair.ConnectCluster;
import io.picsou.cli.connect.pair.ConnectMirror;
import io.picsou.cli.connect.pair.ConnectorRole;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.failover.Replication;
import io.picsou.rsm.etcd.internal.planner.ClusterState;
import io.picsou.rsm.etcd.internal.planner.Connectors;
import io.picsou.rsm.etcd.internal.planner.Connectors.Presence;
import io.picsou.rsm.etcd.internal.planner.Step;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.request.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the connector steps of a plan at the workers of both sides. Not thread-safe. */
final class ConnectorReplication implements Replication {
  /** After a restart, the workers may report the previous failure for this long. */
  private static final Duration STALE_STATUS = Duration.ofSeconds(3);

  /** If a restarted task is going to fail again, it does so within this time. */
  private static final Duration PROBATION = Duration.ofSeconds(6);

  private static final long POLL_MILLIS = 300;

  private final PairSession session;
  private final PairWorkers workers;
  private final ConnectMirror wanted;
  private final boolean allowIncomplete;

  /** The pair's own connectors at the last observation, for both directions. */
  private final List<PairConnectors> registered = new ArrayList<>();

  /** The link in the direction of the request: the registered one, or the wanted one. */
  private ConnectMirror link;

  private boolean created;
  private boolean resumed;
  private long restartedNanos;
  private boolean restarted;
  private ConnectorDrain drain;

  /**
   * @param wanted the link to create if a new copy is needed
   * @param allowIncomplete whether a promotion may leave received entries unapplied
   */
  ConnectorReplication(PairSession session, ConnectMirror wanted, boolean allowIncomplete) {
    this.session = session;
    this.workers = session.workers();
    this.wanted = wanted;
    this.link = wanted;
    this.allowIncomplete = allowIncomplete;
  }

  private ConnectMirror direction(Step.Side reader) {
    return reader == Step.Side.SOURCE
        ? wanted
        : ConnectMirror.withNewId(wanted.pair(), wanted.to(), wanted.from(), false);
  }

  @Override
  public Connectors observe(Step.Side reader, ClusterState source, ClusterState target)
      throws InterruptedException {
    ConnectMirror direction = direction(reader);
    registered.removeIf(each -> each.direction().from().equals(direction.from()));
    Set<String> ownLinks = new HashSet<>();
    Stream.of(source.record(), target.record())
        .filter(Objects::nonNull)
        .forEach(record -> ownLinks.add(record.upstream().link()));
    PairConnectors receiving = session.find(direction, direction.to());
    Presence atTarget = presence(receiving, ownLinks);
    if (atTarget == Presence.BOTH) {
      ownLinks.add(receiving.link());
    }
    PairConnectors sending = session.find(direction, direction.from());
    Presence atSource = presence(sending, ownLinks);

    String id = atTarget == Presence.BOTH ? receiving.link() : "";
    boolean oneLink = atSource != Presence.BOTH || sending.link().equals(id);
    String base =
        sending == null ? "" : sending.setting(ConnectorRole.ETCD_SOURCE, EtcdConfig.BASE_REVISION);
    long baseRevision = base.matches("[0-9]{1,18}") ? Long.parseLong(base) : 0;
    if (reader == Step.Side.SOURCE) {
      link = new ConnectMirror(wanted.pair(), wanted.from(), wanted.to(), id, baseRevision, false);
    }
    return new Connectors(
        oneLink ? atSource : Presence.ONE,
        atTarget,
        id,
        atSource == Presence.BOTH ? Math.max(1, baseRevision) : 0,
        receiving != null
            && receiving
                .setting(ConnectorRole.ETCD_SINK, EtcdConfig.FOREIGN_KEYS)
                .equals("replace"),
        problem(direction, atSource, sending, atTarget, receiving));
  }

  private Presence presence(PairConnectors connectors, Set<String> ownLinks) {
    if (connectors == null) {
      return Presence.UNREACHABLE;
    }
    if (connectors.areForeign(ownLinks)) {
      return Presence.FOREIGN;
    }
    registered.add(connectors);
    return switch (connectors.found().size()) {
      case 0 -> Presence.NONE;
      case 1 -> Presence.ONE;
      default -> Presence.BOTH;
    };
  }

  private String problem(
      ConnectMirror direction,
      Presence atSource,
      PairConnectors sending,
      Presence atTarget,
      PairConnectors receiving) {
    if (atTarget == Presence.FOREIGN || atSource == Presence.FOREIGN) {
      return (atTarget == Presence.FOREIGN ? receiving : sending).foreignMessage();
    }
    if (atTarget == Presence.UNREACHABLE || atSource == Presence.UNREACHABLE) {
      return session.outage(atTarget == Presence.UNREACHABLE ? direction.to() : direction.from());
    }
    return "";
  }

  @Override
  public void validate(Step.Side reader) throws InterruptedException {
    ConnectMirror direction = direction(reader);
    session.requireTwoClusters();
    boolean writesAlready = reader == Step.Side.SOURCE && !link.id().isEmpty();
    List<String> others =
        writesAlready ? List.of() : workers.otherEtcdSinks(direction, direction.to());
    if (!others.isEmpty()) {
      throw RsmException.fatal(
          "Another connector writes to etcd of %s: %s. Delete the connectors of its link first."
              .formatted(direction.to().name(), String.join(", ", others)));
    }
    workers.validate(direction);
  }

  @Override
  public void removeConnectors() throws InterruptedException {
    for (PairConnectors each : registered) {
      each.remove(workers);
    }
    registered.clear();
  }

  @Override
  public Link createConnectors() throws InterruptedException {
    SinkKeys keys = session.site(wanted, wanted.to()).sinkKeys();
    // The new log begins after this deletion. A source that reads it would lose its position.
    writeToSource(Requests.delete(keys.sourceName()));
    long begin =
        writeToSource(Requests.put(keys.snapshotMarker(), ByteString.copyFromUtf8("begin")));
    link =
        ConnectMirror.withNewId(wanted.pair(), wanted.from(), wanted.to(), false)
            .startingAfter(begin - 1);
    for (ConnectorRole role : PairConnectors.CREATION_ORDER) {
      workers.create(link, role);
    }
    created = true;
    return new Link(link.id(), link.baseRevision());
  }

  /** Returns the revision of the write. */
  private long writeToSource(RequestOp operation) throws InterruptedException {
    TxnRequest request = TxnRequest.newBuilder().addSuccess(operation).build();
    return session
        .site(wanted, wanted.from())
        .etcd()
        .call("requesting a snapshot", request)
        .getHeader()
        .getRevision();
  }

  @Override
  public List<RequestOp> resetCheckpointOperations(long savedRevision) {
    SinkKeys keys = session.site(wanted, wanted.to()).sinkKeys();
    return List.of(
        Requests.put(keys.checkpoint(), ByteString.copyFromUtf8("0")),
        Requests.put(keys.state(), SinkKeys.INCOMPLETE),
        Requests.put(keys.adopted(), SinkKeys.revision(savedRevision)),
        Requests.put(keys.scanned(), SinkKeys.revision(savedRevision)),
        Requests.delete(keys.foreignKeys()));
  }

  @Override
  public void resumeConnectors() throws InterruptedException {
    Map<ConnectorRole, JsonNode> found = created ? Map.of() : workers.find(link);
    for (ConnectorRole role : ConnectorRole.values()) {
      JsonNode connector = found.get(role);
      if (connector == null) {
        workers.resume(link, role);
        continue;
      }
      boolean outdated = !workers.isCurrent(link, role, connector);
      if (outdated) {
        workers.change(link, role);
      }
      if (start(workers, link, role, connector) || outdated) {
        restarted = true;
        restartedNanos = System.nanoTime();
      }
    }
    resumed = true;
  }

  /** Starts a connector that is stopped or has failed. Returns false if it runs already. */
  static boolean start(
      PairWorkers workers, ConnectMirror link, ConnectorRole role, JsonNode connector)
      throws InterruptedException {
    if (ConnectCluster.isStopped(connector)) {
      workers.resume(link, role);
    } else if (!PairWorkers.failures(Map.of(role, connector)).isEmpty()) {
      workers.restart(link, role);
    } else {
      return false;
    }
    return true;
  }

  @Override
  public boolean checkRunning() throws InterruptedException {
    if (resumed && !restartedWithin(STALE_STATUS)) {
      refuseFailures(workers.find(link));
    }
    return resumed;
  }

  @Override
  public void requireRunning() throws InterruptedException {
    workers.awaitAllReplicas(link);
    long deadline = System.nanoTime() + session.timeout().plus(PROBATION).toNanos();
    while (true) {
      Map<ConnectorRole, JsonNode> found = workers.find(link);
      if (!restartedWithin(STALE_STATUS)) {
        refuseFailures(found);
      }
      boolean running =
          found.size() == ConnectorRole.values().length
              && found.values().stream().allMatch(ConnectorReplication::isRunning);
      if (running && !restartedWithin(PROBATION)) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw RsmException.fatal(
            "Not all tasks of the link are running after %d s. See picsou status."
                .formatted(session.timeout().toSeconds()));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static boolean isRunning(JsonNode connector) {
    List<String> states = connector.path("status").path("tasks").findValuesAsText("state");
    return !states.isEmpty() && states.stream().allMatch("RUNNING"::equals);
  }

  private boolean restartedWithin(Duration time) {
    return restarted && System.nanoTime() - restartedNanos < time.toNanos();
  }

  private static void refuseFailures(Map<ConnectorRole, JsonNode> found) {
    List<String> failures = PairWorkers.failures(found);
    if (!failures.isEmpty()) {
      throw RsmException.fatal(
          "%s%nFix that, then repeat this command."
              .formatted(String.join(System.lineSeparator(), failures)));
    }
  }

  @Override
  public boolean beginDrain() throws InterruptedException {
    List<PairConnectors> forward =
        registered.stream().filter(each -> each.link().equals(link.id())).toList();
    drain = new ConnectorDrain(session, link, forward, allowIncomplete);
    drain.begin();
    return true;
  }

  @Override
  public void finishDrain(Position applied) throws InterruptedException {
    drain.finish(applied);
  }
}
