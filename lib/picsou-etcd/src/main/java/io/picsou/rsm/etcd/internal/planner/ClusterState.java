package io.picsou.rsm.etcd.internal.planner;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.planner.Checkpoint.SourceLog;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Role;
import io.picsou.rsm.etcd.internal.records.RoleRecord.Upstream;
import io.picsou.rsm.etcd.internal.records.Scope;
import java.util.Collections;
import java.util.List;

/**
 * The observed state of one key range of a cluster, at one revision. Immutable.
 *
 * @param clusterId etcd's cluster ID, in hexadecimal
 * @param scope the keys that the command applies to
 * @param checkpointKey the key in which the command's own mirror or sink keeps its checkpoint in
 *     this cluster
 * @param record the role record for these keys, or null if there is none
 * @param checkpoint the checkpoint of any mirror or sink that writes these keys, or null if there
 *     is none
 */
public record ClusterState(
    Access access,
    String clusterId,
    List<String> addresses,
    long revision,
    Scope scope,
    ByteString checkpointKey,
    RoleRecord record,
    Checkpoint checkpoint) {

  /** The state of a cluster that is unreachable, or that the command does not name. */
  public static final ClusterState UNREACHABLE =
      new ClusterState(
          Access.UNREACHABLE, "", List.of(), 0, Scope.ALL, ByteString.EMPTY, null, null);

  /** What the command can do with the role record. */
  public enum Access {
    UNREACHABLE,
    /** The user may read the replicated keys, but not the role record. */
    HIDDEN,
    READ_ONLY,
    WRITABLE
  }

  public boolean isReachable() {
    return access != Access.UNREACHABLE;
  }

  /** Returns the epoch of the role record, or 0 if there is no record. */
  public long epoch() {
    return record == null ? 0 : record.epoch();
  }

  /**
   * Returns the role, or null if there is neither a role record nor a checkpoint. A cluster with a
   * checkpoint is a standby whatever its record says, because writers obey only the checkpoint, and
   * sinks that were registered by hand write no record.
   */
  public Role role() {
    if (checkpoint != null) {
      return Role.STANDBY;
    }
    return record == null ? null : record.role();
  }

  /** Returns whether a promotion has made this cluster the primary, or is doing so. */
  public boolean isPromoted() {
    return epoch() > 0 && (role() == Role.PRIMARY || role() == Role.PROMOTING);
  }

  /** Returns the ID in the role record, or empty if there is none. */
  String id() {
    return record == null ? "" : record.id();
  }

  /**
   * Returns the source in the standby's role record. Returns {@link Upstream#NONE} if there is no
   * such record, or if it refers to another checkpoint than the one that was found.
   */
  public Upstream upstream() {
    boolean describes =
        record != null
            && record.role() == Role.STANDBY
            && (checkpoint == null || checkpoint.key().equals(record.upstream().checkpoint()));
    return describes ? record.upstream() : Upstream.NONE;
  }

  /** Returns whether the checkpoint belongs to the mirror or sink that the command is about. */
  boolean hasOwnCheckpoint() {
    return checkpoint != null && checkpoint.key().equals(checkpointKey);
  }

  boolean isInPairWith(ClusterState other) {
    return record != null && other.record != null && record.pair().equals(other.record.pair());
  }

  /**
   * Returns whether this cluster is a standby of the other one. Releases without role records left
   * the old checkpoint behind when the direction was reversed. Such a checkpoint is obsolete if the
   * other cluster has replicated the revision in which it was last written.
   */
  public boolean isStandbyOf(ClusterState other) {
    return follows(other)
        && !(other.follows(this) && other.checkpoint.revision() >= checkpoint.writtenAt());
  }

  /** Returns whether the checkpoint was written by replication from the other cluster. */
  boolean follows(ClusterState other) {
    if (checkpoint == null || !other.isReachable()) {
      return false;
    }
    if (checkpoint.origin() != null) {
      return checkpoint.origin().scope().overlaps(other.scope) && isMirrorOf(other);
    }
    if (upstream().id().isEmpty()) {
      return hasOwnCheckpoint();
    }
    return other.access == Access.HIDDEN
        ? upstream().clusterId().equals(other.clusterId)
        : upstream().id().equals(other.id());
  }

  private boolean isMirrorOf(ClusterState other) {
    String recordedId = upstream().id();
    if (!recordedId.isEmpty() && recordedId.equals(other.id())) {
      return true;
    }
    boolean sameClusterId = checkpoint.origin().clusterId().equals(other.clusterId);
    boolean idContradicts = !recordedId.isEmpty() && other.access != Access.HIDDEN;
    if (!Collections.disjoint(checkpoint.origin().addresses(), other.addresses)) {
      return sameClusterId || !idContradicts;
    }
    // Unrelated clusters can have the same cluster ID. The mirror verifies the history as well.
    return sameClusterId && !idContradicts && other.revision >= checkpoint.revision();
  }

  /**
   * Returns a stricter {@link #follows} for commands that start connectors. If the other cluster
   * was wiped, the connectors would replace the standby's keys with an empty snapshot. So if no
   * role record identifies the source, the source must not be known to lack the sink's log.
   */
  boolean followsForCertain(ClusterState other) {
    return follows(other)
        && !(upstream().id().isEmpty() && checkpoint.sourceLog() == SourceLog.ABSENT);
  }

  /** Returns whether the source of this standby was restored or wiped since the checkpoint. */
  boolean isAheadOf(ClusterState source) {
    boolean laterRevision = checkpoint.revision() > source.revision;
    if (checkpoint.origin() != null) {
      return laterRevision || !checkpoint.origin().clusterId().equals(source.clusterId);
    }
    // Without a recorded link, the revision of a sink's checkpoint is only an estimate.
    return checkpoint.sourceLog() == SourceLog.RESTORED
        || (laterRevision && !upstream().link().isEmpty());
  }

  /**
   * Returns whether this cluster was promoted in place of the other one, which is not a standby
   * yet.
   */
  boolean hasReplaced(ClusterState other) {
    if (!isPromoted() || other.checkpoint != null) {
      return false;
    }
    Upstream old = record.upstream();
    return old.id().isEmpty()
        ? old.clusterId().equals(other.clusterId)
        : old.id().equals(other.id());
  }

  /**
   * Returns this state, but without its role record and checkpoint if both clusters have the same
   * record ID. In that case this cluster was restored from a backup of the other one, and they do
   * not describe it.
   */
  ClusterState unlessCloneOf(ClusterState other) {
    return record != null && id().equals(other.id())
        ? new ClusterState(access, clusterId, addresses, revision, scope, checkpointKey, null, null)
        : this;
  }
}
