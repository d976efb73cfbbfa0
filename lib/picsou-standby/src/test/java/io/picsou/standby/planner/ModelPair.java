package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.planner.Checkpoint.Completeness;
import io.picsou.standby.planner.Checkpoint.SourceLog;
import io.picsou.standby.planner.ClusterState.Access;
import io.picsou.standby.planner.Connectors.Presence;
import io.picsou.standby.planner.ModelCluster.Position;
import io.picsou.standby.planner.ModelCluster.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Two clusters, the replication between them, and what their clients were promised. */
final class ModelPair {
  /** The pair replicates the keys with this prefix. */
  static final String SCOPE = "in/";

  private static final ByteString CHECKPOINT = ByteString.copyFromUtf8("checkpoint");

  /**
   * The connectors of one direction.
   *
   * @param received the newest state of the source in the standby's topic; null if there is none
   */
  record Link(String id, boolean atSource, boolean atTarget, boolean running, Position received) {
    static final Link NONE = new Link("", false, false, false, null);

    Link running(boolean now) {
      return new Link(id, atSource, atTarget, now, received);
    }
  }

  /** A rule of an earlier release, with which the model must find a violation. */
  enum OldRule {
    NONE,
    SINK_TRUSTS_ANY_CHECKPOINT,
    PLANNER_IGNORES_TOPICS
  }

  OldRule oldRule = OldRule.NONE;

  /** A backup of side b as a standby, or null. It never changes. */
  ModelCluster backup;

  final boolean connectors;
  final ModelCluster[] sides;

  /** By the side that they read. */
  final Link[] links;

  /** Acknowledged writes that no client has replaced, and that are in no rescue file. */
  final Set<String> promised;

  /** Whether the workers refuse the settings in the pair file. */
  boolean invalidSettings;

  /** Whether another pair has connectors with the same names. */
  boolean secondPair;

  int ids;

  ModelPair(boolean connectors) {
    this.connectors = connectors;
    this.sides = new ModelCluster[] {new ModelCluster("a"), new ModelCluster("b")};
    this.links = new Link[] {Link.NONE, Link.NONE};
    this.promised = new TreeSet<>();
  }

  private ModelPair(ModelPair other) {
    this.connectors = other.connectors;
    this.sides = new ModelCluster[] {other.sides[0].copy(), other.sides[1].copy()};
    this.links = other.links.clone();
    this.promised = new TreeSet<>(other.promised);
    this.invalidSettings = other.invalidSettings;
    this.secondPair = other.secondPair;
    this.ids = other.ids;
    this.oldRule = other.oldRule;
    this.backup = other.backup;
  }

  ModelPair copy() {
    return new ModelPair(this);
  }

  /** A client writes a key, and the cluster acknowledges it. */
  void put(int side, String key) {
    ModelCluster cluster = sides[side];
    cluster.revision++;
    Value value = cluster.next(key, key + "=" + cluster.name + cluster.revision + "." + ids);
    Value old = cluster.keys.put(key, value);
    if (old != null) {
      promised.remove(old.text());
    }
    promised.add(value.text());
  }

  /** The cluster loses its disks and comes back empty. No software can keep what only it had. */
  void wipe(int side) {
    ModelCluster empty = new ModelCluster(sides[side].name);
    empty.workersUp = sides[side].workersUp;
    sides[side] = empty;
    promised.retainAll(values());
    // Source connectors fail, because of etcd.on.restore.
    links[side] = links[side].running(false);
    ids++;
  }

  /**
   * The cluster is restored from a backup that lacks one key. Its running source connector records
   * that and fails. Its revision does not reveal the restore, as if clients had written since.
   */
  void restore(int side) {
    sides[side].keys.remove("in/1");
    sides[side].restored = true;
    sides[side].begunLog = 0;
    sides[side].lostHistory = true;
    promised.retainAll(values());
    links[side] = links[side].running(false);
  }

  /** The standby b is restored from its own backup, while its connectors keep running. */
  void restoreStandby() {
    ModelCluster restored = backup.copy();
    restored.workersUp = sides[1].workersUp;
    sides[1] = restored;
    promised.retainAll(values());
    ids++;
  }

  /** All values in both clusters. */
  List<String> values() {
    List<String> values = new ArrayList<>(sides[0].content("").values());
    values.addAll(sides[1].content("").values());
    return values;
  }

  /** The connectors carry the source's state into the standby's topic. */
  void receive(int from) {
    Link link = links[from];
    ModelCluster source = sides[from];
    if (link.atSource() && link.atTarget() && source.up && source.knowsLog && workersUp()) {
      Position state = new Position(link.id(), true, source.revision, source.content(SCOPE), 0, 0);
      links[from] = new Link(link.id(), true, true, link.running(), state);
    }
  }

  boolean workersUp() {
    return sides[0].workersUp && sides[1].workersUp;
  }

  /** The sink applies its topic. */
  void applyReceived(int from) {
    Position received = links[from].received();
    ModelCluster target = sides[1 - from];
    if (received == null || !target.workersUp || !target.up) {
      return;
    }
    if (target.checkpoint == null && target.record == null && target.content(SCOPE).isEmpty()) {
      target.checkpoint =
          new Position(received.link(), false, 0, Map.of(), target.revision, target.revision);
    }
    if (target.checkpoint == null) {
      return;
    }
    if (oldRule != OldRule.SINK_TRUSTS_ANY_CHECKPOINT
        && !new LinkId(received.link()).mayResume(recordedLink(target))) {
      links[from] = links[from].running(false);
      return;
    }
    ModelCommand.require(
        received.link().equals(target.checkpoint.link()),
        "6: a sink runs on the checkpoint of another link");
    apply(target, received.revision(), received.content(), SCOPE, true);
  }

  private static LinkId recordedLink(ModelCluster cluster) {
    if (cluster.record != null) {
      return new LinkId(cluster.record.upstream().link());
    }
    return cluster.recordsLink ? new LinkId(cluster.checkpoint.link()) : LinkId.UNKNOWN;
  }

  /**
   * A writer makes the target equal to a state of the source. It stops at a fence, and at a foreign
   * write.
   *
   * @param whole false if it is interrupted after the first key of a new copy
   */
  void apply(
      ModelCluster target,
      long revision,
      Map<String, String> content,
      String prefix,
      boolean whole) {
    Position old = target.checkpoint;
    if (!target.up || old == null || hasForeignWrites(target, prefix)) {
      return;
    }
    if (old.complete() && (!whole || old.content().equals(content))) {
      return;
    }
    Set<String> keys = new TreeSet<>(content.keySet());
    keys.addAll(target.content(prefix).keySet());
    target.revision++;
    for (String key : whole ? keys : keys.stream().limit(1).toList()) {
      Value there = target.keys.get(key);
      if (!content.containsKey(key)) {
        target.keys.remove(key);
      } else if (there == null || !Objects.equals(there.text(), content.get(key))) {
        target.keys.put(key, target.next(key, content.get(key)));
      }
    }
    target.checkpoint =
        new Position(
            old.link(), whole, revision, new TreeMap<>(content), target.revision, target.revision);
  }

  static boolean hasForeignWrites(ModelCluster target, String prefix) {
    return target.keys.entrySet().stream()
        .anyMatch(each ->
            each.getKey().startsWith(prefix)
                && each.getValue().revision() > target.checkpoint.ownedUpTo());
  }

  /** What the real executor would read from a cluster. */
  ClusterState observe(int side, String prefix) {
    ModelCluster cluster = sides[side];
    if (!cluster.up) {
      return ClusterState.UNREACHABLE;
    }
    Position position = cluster.checkpoint;
    String peer = sides[1 - side].name;
    Checkpoint checkpoint =
        position == null
            ? null
            : new Checkpoint(
                CHECKPOINT,
                position.complete() ? Completeness.COMPLETE : Completeness.INCOMPLETE,
                position.revision(),
                position.revision(),
                position.writtenAt(),
                connectors ? null : new Checkpoint.Origin(peer, List.of(peer), scope(SCOPE)),
                sourceLog(sides[1 - side]),
                recordedLink(cluster));
    return new ClusterState(
        Access.WRITABLE,
        cluster.name,
        List.of(cluster.name),
        cluster.revision,
        scope(prefix),
        CHECKPOINT,
        cluster.record == null ? List.of() : List.of(cluster.record),
        checkpoint);
  }

  private SourceLog sourceLog(ModelCluster source) {
    if (!connectors || !source.up) {
      return SourceLog.UNREMARKABLE;
    }
    if (source.restored) {
      return SourceLog.RESTORED;
    }
    return source.knowsLog ? SourceLog.UNREMARKABLE : SourceLog.ABSENT;
  }

  private static Scope scope(String prefix) {
    return Scope.ofPrefix(ByteString.copyFromUtf8(prefix));
  }

  /** What the workers would report about the connectors that read a side. */
  Connectors observeConnectors(int from) {
    Link link = links[from];
    Presence atTarget = presence(1 - from, link.atTarget());
    String id = atTarget == Presence.BOTH ? link.id() : "";
    Connectors.Backlog backlog =
        oldRule == OldRule.PLANNER_IGNORES_TOPICS
            ? Connectors.Backlog.UNKNOWN
            : new Connectors.Backlog(
                id.isEmpty() || link.received() == null ? 0 : link.received().revision(),
                0,
                true,
                false);
    Connectors found =
        new Connectors(presence(from, link.atSource()), atTarget, id, 0, false, backlog, "", false);
    ModelCluster target = sides[1 - from];
    // The model keeps the ID of a link whose connectors are lost, and forgets that of a removed
    // one.
    boolean restorable =
        !found.areComplete()
            && sides[from].knowsLog
            && target.checkpoint != null
            && recordedLink(target).isKnown()
            && recordedLink(target).text().equals(link.id());
    return restorable ? found.asRestorable() : found;
  }

  private Presence presence(int side, boolean registered) {
    if (!sides[side].workersUp) {
      return Presence.UNREACHABLE;
    }
    if (secondPair) {
      return Presence.FOREIGN;
    }
    return registered ? Presence.BOTH : Presence.NONE;
  }

  @Override
  public String toString() {
    return String.join(
        "\n",
        sides[0].toString(),
        sides[1].toString(),
        links[0] + " " + links[1],
        promised + " " + invalidSettings + " " + secondPair + " " + (backup != null));
  }
}
