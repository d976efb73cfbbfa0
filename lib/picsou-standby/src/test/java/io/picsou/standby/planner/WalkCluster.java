package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.planner.Checkpoint.Completeness;
import io.picsou.standby.planner.Checkpoint.SourceLog;
import io.picsou.standby.planner.ClusterState.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One etcd cluster of {@link RandomWalkModelTest}, with its history and what mirrors store in it.
 */
final class WalkCluster {
  /**
   * A put or deletion by a client. Only the model sees deletions: etcd keeps no trace of them.
   *
   * @param id is also the value of a put
   * @param replaced the previous write to the key in that cluster, or null
   * @param creation the ID of the put that created the key
   */
  record Write(int id, boolean deletion, Write replaced, int creation) {
    boolean isOrReplaces(Write other) {
      return id == other.id || (replaced != null && replaced.isOrReplaces(other));
    }

    @Override
    public String toString() {
      return (deletion ? "deletion " : "put ") + id;
    }
  }

  /** The last write to a key, with the key's mod and create revisions in this cluster. */
  record Value(Write write, long revision, long created) {}

  /** The keys at a revision. No two revisions of any histories have the same digest. */
  record Revision(long number, int digest, Map<String, Value> keys) {}

  /**
   * A mirror's checkpoint.
   *
   * @param raftLog identifies the source's Raft log, which a restore replaces
   * @param newestCreated the highest create revision of the source's keys
   * @param pending the keys that a copy of all keys has not reached yet
   * @param writtenAt keys with a later mod revision are foreign writes
   */
  record Position(
      String address,
      String clusterId,
      long revision,
      int digest,
      int raftLog,
      long newestCreated,
      List<String> pending,
      long writtenAt) {}

  record StoredRecord(RoleRecord record, long writtenAt) {}

  /**
   * What is true of one range, whatever its records say.
   *
   * @param promotion the promotion that has told clients to write here, or 0
   * @param known all promotions whose history has reached the range
   */
  record Lineage(int promotion, Set<Integer> known) {
    static final Lineage NONE = new Lineage(0, Set.of());
  }

  final String address;

  /** What the users of mirrors that read this cluster may do with its role records. */
  Access accessAsSource;

  String clusterId;
  int raftLog;
  boolean reportsRaftIndex = true;
  boolean up = true;

  /** The revisions that are not compacted, oldest first. */
  final List<Revision> history = new ArrayList<>();

  /** Role records and unfenced checkpoints, by prefix. */
  final Map<String, StoredRecord> records = new TreeMap<>();

  final Map<String, Position> checkpoints = new TreeMap<>();

  final Map<String, Lineage> lineages = new TreeMap<>();

  WalkCluster(String address, String clusterId, Access accessAsSource, int digest) {
    this.address = address;
    this.clusterId = clusterId;
    this.accessAsSource = accessAsSource;
    this.raftLog = digest;
    history.add(new Revision(1, digest, Map.of()));
  }

  WalkCluster copy() {
    WalkCluster copy = new WalkCluster(address, clusterId, accessAsSource, 0);
    copy.load(this);
    return copy;
  }

  /** Replaces all data by that of a backup. */
  void load(WalkCluster backup) {
    history.clear();
    history.addAll(backup.history);
    records.clear();
    records.putAll(backup.records);
    checkpoints.clear();
    checkpoints.putAll(backup.checkpoints);
    lineages.clear();
    lineages.putAll(backup.lineages);
  }

  Revision now() {
    return history.get(history.size() - 1);
  }

  /** Returns null if the revision is compacted or in the future. */
  Revision at(long number) {
    return history.stream().filter(each -> each.number() == number).findFirst().orElse(null);
  }

  void compact() {
    history.subList(0, history.size() - 1).clear();
  }

  /** Commits one transaction. A null value removes all knowledge of its key. */
  long commit(int digest, Map<String, Write> writes) {
    long number = now().number() + 1;
    Map<String, Value> keys = new TreeMap<>(now().keys());
    writes.forEach((key, write) -> {
      Value old = visible(now(), key);
      if (write == null) {
        keys.remove(key);
      } else {
        keys.put(key, new Value(write, number, old == null ? number : old.created()));
      }
    });
    history.add(new Revision(number, digest, keys));
    return number;
  }

  /** Returns a key as etcd shows it, or null if it does not exist. */
  static Value visible(Revision revision, String key) {
    Value value = revision.keys().get(key);
    return value == null || value.write().deletion() ? null : value;
  }

  /** Returns a key as a comparison reads it, or null if it does not exist. */
  static Page.Item item(Revision revision, String key) {
    Value value = visible(revision, key);
    return value == null
        ? null
        : new Page.Item(
            ByteString.copyFromUtf8(key),
            ByteString.copyFromUtf8("" + value.write().id()),
            value.revision(),
            0,
            value.created());
  }

  /** Returns the checkpoint of a mirror that has read this cluster up to now. */
  Position position(String prefix, List<String> pending, long writtenAt) {
    long newest =
        content(prefix).keySet().stream()
            .mapToLong(key -> now().keys().get(key).created())
            .max()
            .orElse(0);
    return new Position(
        address, clusterId, now().number(), now().digest(), raftLog, newest, pending, writtenAt);
  }

  Write lastWrite(String key) {
    Value value = now().keys().get(key);
    return value == null ? null : value.write();
  }

  /** Returns the values of the existing keys with a prefix. */
  Map<String, Integer> content(String prefix) {
    Map<String, Integer> content = new TreeMap<>();
    now()
        .keys()
        .forEach((key, value) -> {
          if (key.startsWith(prefix) && !value.write().deletion()) {
            content.put(key, value.write().id());
          }
        });
    return content;
  }

  Lineage lineage(String range) {
    return lineages.getOrDefault(range, Lineage.NONE);
  }

  boolean hasRecordAfter(long revision) {
    return records.values().stream().anyMatch(each -> each.writtenAt() > revision);
  }

  static Scope scope(String prefix) {
    return Scope.ofPrefix(ByteString.copyFromUtf8(prefix));
  }

  static ByteString checkpointKey(String prefix) {
    return ByteString.copyFromUtf8("checkpoint/" + prefix);
  }

  static String prefixOf(Checkpoint checkpoint) {
    return checkpoint.key().substring(checkpointKey("").size()).toStringUtf8();
  }

  static boolean overlap(String prefix, String other) {
    return prefix.startsWith(other) || other.startsWith(prefix);
  }

  /** Returns the prefixes of the records that concern some keys, with the effective one first. */
  List<String> recordsOf(String prefix) {
    return records.keySet().stream()
        .filter(each ->
            each.equals(prefix) || records.get(each).record().scope().overlaps(scope(prefix)))
        .sorted(
            Comparator.<String, Boolean>comparing(each ->
                    each.equals(prefix)
                        && records.get(each).record().role() == RoleRecord.Role.PROMOTING)
                .thenComparing(each -> records.get(each).record().scope().contains(scope(prefix)))
                .thenComparingLong(each -> records.get(each).record().epoch())
                .thenComparing(each -> records.get(each).record().scope().isSameAs(scope(prefix)))
                .thenComparingLong(each -> records.get(each).writtenAt())
                .reversed())
        .toList();
  }

  /** Returns what the real executor would read. */
  ClusterState observe(String prefix, Access access) {
    if (!up) {
      return ClusterState.UNREACHABLE;
    }
    boolean hidden = access == Access.HIDDEN;
    List<RoleRecord> found =
        hidden
            ? List.of()
            : recordsOf(prefix).stream().map(each -> records.get(each).record()).toList();
    return new ClusterState(
        access,
        clusterId,
        List.of(address),
        now().number(),
        scope(prefix),
        checkpointKey(prefix),
        found,
        hidden ? null : checkpoint(prefix));
  }

  private Checkpoint checkpoint(String wanted) {
    String prefix =
        checkpoints.containsKey(wanted)
            ? wanted
            : checkpoints.keySet().stream()
                .filter(each -> overlap(each, wanted))
                .findFirst()
                .orElse(null);
    if (prefix == null) {
      return null;
    }
    Position position = checkpoints.get(prefix);
    return new Checkpoint(
        checkpointKey(prefix),
        position.pending().isEmpty() ? Completeness.COMPLETE : Completeness.INCOMPLETE,
        position.revision(),
        position.revision(),
        position.writtenAt(),
        new Checkpoint.Origin(position.clusterId(), List.of(position.address()), scope(prefix)),
        SourceLog.UNREMARKABLE,
        LinkId.UNKNOWN);
  }

  @Override
  public String toString() {
    StringBuilder text =
        new StringBuilder(
            "%s (%s, %s) at %s:".formatted(address, clusterId, accessAsSource, now().number()));
    now()
        .keys()
        .forEach((key, value) ->
            text.append(
                " %s %s @%s/%s,".formatted(key, value.write(), value.created(), value.revision())));
    records.forEach(
        (prefix, stored) -> text.append("%n  '%s': %s".formatted(prefix, stored.record())));
    checkpoints.forEach(
        (prefix, position) -> text.append("%n  '%s': %s".formatted(prefix, position)));
    return text.toString();
  }
}
