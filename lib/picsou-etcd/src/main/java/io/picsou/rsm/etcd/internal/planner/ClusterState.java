package io.picsou.rsm.etcd.internal.planner;

import com.google.protobuf.ByteString;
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
 * @param scope the keys that the command is about
 * @param checkpointKey where the command's kind of replication keeps its checkpoint here
 * @param record the role record for these keys; null if there is none
 * @param checkpoint of any replication that writes these keys; null if there is none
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

  /** A cluster that does not answer, or that the command does not name. */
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

  /** The epoch. A cluster without a record counts as epoch 0. */
  public long epoch() {
    return record == null ? 0 : record.epoch();
  }

  /**
   * The role; null if nothing is recorded. A checkpoint overrides the record, because writers obey
   * the checkpoint, and sinks that were registered by hand write no record.
   */
  public Role role() {
    if (checkpoint != null) {
      return Role.STANDBY;
    }
    return record == null ? null : record.role();
  }

  /** Whether a promotion has made this cluster the primary, or is doing so. */
  public boolean isPromoted() {
    return epoch() > 0 && (role() == Role.PRIMARY || role() == Role.PROMOTING);
  }

  /** The ID in the role record; empty if there is none. */
  String id() {
    return record == null ? "" : record.id();
  }

  /** The recorded source; {@link Upstream#NONE} unless the record describes the checkpoint. */
  public Upstream upstream() {
    boolean describes =
        record != null
            && record.role() == Role.STANDBY
            && (checkpoint == null || checkpoint.key().equals(record.upstream().checkpoint()));
    return describes ? record.upstream() : Upstream.NONE;
  }

  boolean hasOwnCheckpoint() {
    return checkpoint != null && checkpoint.key().equals(checkpointKey);
  }

  boolean isInPairWith(ClusterState other) {
    return record != null && other.record != null && record.pair().equals(other.record.pair());
  }

  /**
   * Whether this cluster is a standby of the other one. Releases without role records left the old
   * checkpoint behind when the direction was reversed. Such a checkpoint is obsolete if the other
   * cluster has replicated the revision in which it was last written.
   */
  public boolean isStandbyOf(ClusterState other) {
    return follows(other)
        && !(other.follows(this) && other.checkpoint.revision() >= checkpoint.writtenAt());
  }

  /** Whether the checkpoint was written by replication from the other cluster. */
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
   * As {@link #follows}, for commands that start connectors. Their sources would replace the
   * standby with an empty cluster, so a standby without a role record needs evidence in the source.
   */
  boolean followsForCertain(ClusterState other) {
    return follows(other) && !(upstream().id().isEmpty() && checkpoint.unknownToSource());
  }

  /** Whether the source of this mirror was restored or wiped since the checkpoint. */
  boolean isAheadOf(ClusterState source) {
    return checkpoint.origin() != null
        && (!checkpoint.origin().clusterId().equals(source.clusterId)
            || source.revision < checkpoint.revision());
  }

  /** Whether this cluster was promoted in place of the other one, which is not a standby yet. */
  boolean hasReplaced(ClusterState other) {
    if (!isPromoted() || other.checkpoint != null) {
      return false;
    }
    Upstream old = record.upstream();
    return old.id().isEmpty()
        ? old.clusterId().equals(other.clusterId)
        : old.id().equals(other.id());
  }

  /** This cluster as it counts if it was restored from a backup of the other one. */
  ClusterState unlessCloneOf(ClusterState other) {
    return record != null && id().equals(other.id())
        ? new ClusterState(access, clusterId, addresses, revision, scope, checkpointKey, null, null)
        : this;
  }
}
