package io.picsou.standby.planner;

import com.google.protobuf.ByteString;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.Scope;
import java.util.List;

/**
 * The checkpoint of a mirror or sink that writes to a cluster. Immutable.
 *
 * @param key the key that stores the checkpoint
 * @param completeness whether the cluster holds a state that its source has had
 * @param position the sequence number of a sink's last entry, or the source revision of a mirror
 * @param revision the source revision that the cluster holds, or 0 if that is not known
 * @param writtenAt the revision of this cluster in which the checkpoint was last written
 * @param origin what a mirror has recorded about its source, or null for a sink
 * @param sourceLog what the presumed source cluster has recorded about a sink's log
 * @param link the link whose entries a sink's checkpoint counts
 */
public record Checkpoint(
    ByteString key,
    Completeness completeness,
    long position,
    long revision,
    long writtenAt,
    Origin origin,
    SourceLog sourceLog,
    LinkId link) {

  /** What the presumed source cluster's metadata keys show about a sink's log. */
  public enum SourceLog {
    /** The keys show no problem or cannot be read. */
    UNREMARKABLE,
    /** There are no such keys, which suggests that the log did not come from that cluster. */
    ABSENT,
    /** The log was renumbered for a snapshot of that cluster, which the sink has not finished. */
    RENUMBERED,
    /** A source connector or a mirror has recorded that the cluster was restored from a backup. */
    RESTORED,
    /** The sink has stopped at an entry of another history. It applies no further entry. */
    DIVERGED
  }

  /** Whether the cluster holds a state that its source has had. */
  public enum Completeness {
    COMPLETE,
    /** A copy of all keys, or a transaction that arrives in parts, is in progress. */
    INCOMPLETE,
    /** The sink has not recorded its state, and the source provides no evidence either. */
    UNKNOWN
  }

  /**
   * The source of a mirror.
   *
   * @param clusterId etcd's cluster ID, in hexadecimal
   * @param scope the keys that the mirror reads in the source
   */
  public record Origin(String clusterId, List<String> addresses, Scope scope) {}

  /** Returns whether the sink has stopped for good, because its source has another history. */
  public boolean hasDiverged() {
    return sourceLog == SourceLog.DIVERGED;
  }

  /** Returns whether the copy is known to be incomplete, so false for {@code UNKNOWN}. */
  public boolean isIncomplete() {
    return completeness == Completeness.INCOMPLETE;
  }
}
