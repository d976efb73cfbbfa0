package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.records.Ancestry;
import io.picsou.etcd.replication.records.Ancestry.Promotion;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.RoleRecord.Role;
import io.picsou.etcd.replication.records.RoleRecord.Upstream;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.standby.planner.Checkpoint.SourceLog;
import java.util.Collections;
import java.util.List;

/**
 * The observed state of one key range of a cluster, at one revision. Immutable.
 *
 * @param clusterId etcd's cluster ID, in hexadecimal
 * @param scope the keys that the command applies to
 * @param checkpointKey the key in which the command's own mirror or sink keeps its checkpoint in
 *     this cluster
 * @param records the role records that concern these keys, with the effective one first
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
    List<RoleRecord> records,
    Checkpoint checkpoint) {

  /** The state of a cluster that is unreachable, or that the command does not name. */
  public static final ClusterState UNREACHABLE =
      new ClusterState(
          Access.UNREACHABLE, "", List.of(), 0, Scope.ALL, ByteString.EMPTY, List.of(), null);

  /** The recorded link of a standby that has no connectors. No link has this ID. */
  static final String NO_LINK = "-";

  /** What the command can do with the role record. */
  public enum Access {
    UNREACHABLE,
    /** The user may read the replicated keys, but not the role record that matters. */
    HIDDEN,
    READ_ONLY,
    WRITABLE
  }

  public boolean isReachable() {
    return access != Access.UNREACHABLE;
  }

  /** Returns the effective role record, or null if there is none. */
  public RoleRecord record() {
    return records.isEmpty() ? null : records.get(0);
  }

  Ancestry ancestry() {
    return record() == null ? Ancestry.NONE : record().ancestry();
  }

  /**
   * Returns the ancestry that holds for the data of all keys in the scope. A standby inherits it.
   */
  Ancestry ancestryOfData() {
    RoleRecord record = record();
    if (record != null && !record.scope().contains(scope)) {
      // The further keys have had no part in the earlier promotions.
      return new Ancestry(
          0, record.isPromoted() ? List.of(record.promotion()) : List.of(), ancestry().discarded());
    }
    // A demoted cluster knows the promotion of its successor, but has none of its writes.
    return role() == Role.DEMOTED ? ancestry().parent() : ancestry();
  }

  /** Returns the highest epoch that is taken, by a promotion or by consent to discard one. */
  long highestEpoch() {
    long highest = records.stream().mapToLong(RoleRecord::epoch).max().orElse(0);
    return Math.max(highest, ancestryWithAllDiscarded().lastDiscardedEpoch());
  }

  /** Returns the promotions that were given up for any of these keys. */
  List<Promotion> discarded() {
    return records.stream().flatMap(each -> each.ancestry().discarded().stream()).toList();
  }

  private Ancestry ancestryWithAllDiscarded() {
    return ancestry().discarding(discarded());
  }

  /** Returns the epoch of the role record, or 0 if there is no record. */
  public long epoch() {
    return record() == null ? 0 : record().epoch();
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
    return record() == null ? null : record().role();
  }

  /** Returns whether a promotion has made this cluster the primary, or is doing so. */
  public boolean isPromoted() {
    return epoch() > 0 && (role() == Role.PRIMARY || role() == Role.PROMOTING);
  }

  /**
   * Returns the records of the promotions that replication to these keys would undo. The keys can
   * span several ranges, of which only some were promoted.
   */
  List<RoleRecord> promotedRanges() {
    if (hasOwnCheckpoint() && records.stream().noneMatch(each -> each.role() == Role.STANDBY)) {
      // A writer that keeps no record has taken over these keys since.
      return List.of();
    }
    return records.stream().filter(each -> each.isPromoted() && !isObsolete(each)).toList();
  }

  /** Returns whether the effective record continues another one, for all keys that matter here. */
  private boolean isObsolete(RoleRecord other) {
    return (record().supersedes(other) || (isPromoted() && epoch() > other.epoch()))
        && (record().scope().contains(scope) || record().scope().contains(other.scope()));
  }

  /** Returns whether this cluster descends from a promotion that replaced the other's. */
  boolean supersedes(ClusterState other) {
    return record() != null && other.record() != null && record().supersedes(other.record());
  }

  /** Returns whether this cluster has data from a promotion that the other one does not know. */
  boolean hasLaterHistoryThan(ClusterState other) {
    return other.access != Access.HIDDEN
        && (epoch() > other.epoch() || !other.ancestry().accountsFor(ancestry()));
  }

  /** Returns whether a planned switch to the other cluster has demoted this one. */
  boolean wasDemotedFor(ClusterState other) {
    return role() == Role.DEMOTED
        && epoch() == other.epoch()
        && (ancestry().last() == null || other.ancestry().includes(ancestry().last()));
  }

  /**
   * Returns the value of {@code --discard-epoch} with which this cluster may overwrite a promoted
   * range. That is its epoch, unless the same number has already discarded another promotion.
   */
  public long consentFor(ClusterState target, RoleRecord promoted) {
    Promotion promotion = promoted.promotion();
    // A read-only source records no consent, but another key range of the target may have it.
    return ancestryWithAllDiscarded().discarding(target.discarded()).hasSpentEpochOf(promotion)
        ? promotion.id()
        : promotion.epoch();
  }

  /** Returns the ID in the role record, or empty if there is none. */
  String id() {
    return record() == null ? "" : record().id();
  }

  /**
   * Returns the source in the standby's role record. Returns {@link Upstream#NONE} if there is no
   * such record, or if it refers to another checkpoint than the one that was found.
   */
  public Upstream upstream() {
    boolean describes =
        record() != null
            && record().role() == Role.STANDBY
            && (checkpoint == null || checkpoint.key().equals(record().upstream().checkpoint()));
    return describes ? record().upstream() : Upstream.NONE;
  }

  /**
   * Returns whether a {@link Step.Rejoin} is unfinished. The copy is complete and can be promoted,
   * but some of its keys may still have leases, which can expire.
   */
  public boolean isRejoining() {
    return hasOwnCheckpoint() && marksRejoin(upstream());
  }

  /** Like {@link #isRejoining}, but it stays true after a promotion has fenced the cluster. */
  public boolean hasUnfinishedRejoin() {
    return record() != null && marksRejoin(record().upstream());
  }

  private static boolean marksRejoin(Upstream upstream) {
    return upstream.link().equals(NO_LINK) && upstream.baseRevision() > 0;
  }

  /** Returns whether the checkpoint belongs to the mirror or sink that the command is about. */
  public boolean hasOwnCheckpoint() {
    return checkpoint != null && checkpoint.key().equals(checkpointKey);
  }

  /** Returns the link of the checkpoint, with its base revision as far as that is recorded. */
  public LinkId recordedLink() {
    LinkId link = hasOwnCheckpoint() && !isRejoining() ? checkpoint.link() : LinkId.UNKNOWN;
    return link.isKnown() && link.text().equals(upstream().link())
        ? new LinkId(link.text(), upstream().baseRevision())
        : link;
  }

  /** Returns whether the data of this cluster has come through the link with the given ID. */
  public boolean wasFilledBy(String link) {
    if (checkpoint != null) {
      return new LinkId(link).mayResume(checkpoint.link());
    }
    return record() != null
        && !record().upstream().equals(Upstream.NONE)
        && new LinkId(link).mayResume(new LinkId(record().upstream().link()));
  }

  /** Returns whether this cluster is a standby of a third cluster. */
  public boolean followsOtherThan(ClusterState other) {
    return checkpoint != null && !follows(other);
  }

  boolean isInPairWith(ClusterState other) {
    return record() != null
        && other.record() != null
        && record().pair().equals(other.record().pair());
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
    boolean replicatesToo = other.checkpoint != null && other.record() != null;
    return sameClusterId
        && !idContradicts
        && !replicatesToo
        && other.revision >= checkpoint.revision();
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
        || checkpoint.hasDiverged()
        || (laterRevision && checkpoint.link().isKnown());
  }

  /**
   * Returns whether this cluster was promoted in place of the other one, which is not a standby
   * yet.
   */
  boolean hasReplaced(ClusterState other) {
    if (!isPromoted() || other.checkpoint != null) {
      return false;
    }
    Upstream old = record().upstream();
    return old.id().isEmpty()
        ? old.clusterId().equals(other.clusterId)
        : old.id().equals(other.id());
  }

  /** Returns whether the role record was restored from a backup of another etcd cluster. */
  boolean hasMovedRecord() {
    return record() != null
        && !record().clusterId().isEmpty()
        && !record().clusterId().equals(clusterId);
  }

  /** Returns whether one of the clusters was restored from a backup of the other. */
  public boolean hasSameIdAs(ClusterState other) {
    return record() != null && id().equals(other.id());
  }

  /**
   * Returns whether this cluster is known to be the one that was restored from a backup of the
   * other, and was not promoted since. Clusters with the same etcd cluster ID cannot be told apart.
   */
  boolean isCloneOf(ClusterState other) {
    if (!hasSameIdAs(other)
        || clusterId.equals(other.clusterId)
        || !other.ancestry().includes(record().promotion())) {
      return false;
    }
    // An older release has recorded only the old primary, which cannot have replaced itself.
    return record().clusterId().isEmpty()
        ? record().upstream().clusterId().equals(clusterId)
        : record().clusterId().equals(other.clusterId);
  }

  /**
   * Returns this state, but without its role records and checkpoint if they may be copies from a
   * backup of the other cluster. A promotion is disregarded only if that is certain.
   */
  ClusterState unlessCloneOf(ClusterState other) {
    boolean mayBeOriginal = !promotedRanges().isEmpty() && !isCloneOf(other);
    if (!hasSameIdAs(other) || (mayBeOriginal && !other.supersedes(this))) {
      return this;
    }
    List<RoleRecord> own =
        promotedRanges().stream()
            .filter(each ->
                other.records.stream()
                    .noneMatch(copy -> copy.ancestry().includes(each.promotion())))
            .toList();
    return new ClusterState(
        access, clusterId, addresses, revision, scope, checkpointKey, own, null);
  }
}
