package io.picsou.rsm.etcd.internal.planner;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.records.Scope;
import java.util.List;

/**
 * The checkpoint of a mirror or sink that writes to a cluster. Immutable.
 *
 * @param key where it is stored
 * @param position the sequence of a sink's last entry, or the revision of a mirror
 * @param revision the source revision that the cluster holds; 0 if that is not known
 * @param writtenAt the revision of this cluster in which the checkpoint was last written
 * @param origin what a mirror has recorded about its source; null for a sink
 * @param unknownToSource whether the other cluster answers, but has no key of the sink's log
 */
public record Checkpoint(
    ByteString key,
    Completeness completeness,
    long position,
    long revision,
    long writtenAt,
    Origin origin,
    boolean unknownToSource) {

  /** Whether the cluster holds a state that its source has had. */
  public enum Completeness {
    COMPLETE,
    /** A copy of all keys, or a transaction that arrives in parts, is in progress. */
    INCOMPLETE,
    /** The sink has not recorded it, and the source cannot be asked. */
    UNKNOWN
  }

  /**
   * The source of a mirror.
   *
   * @param clusterId etcd's cluster ID, in hexadecimal
   * @param scope the keys that are read there
   */
  public record Origin(String clusterId, List<String> addresses, Scope scope) {}

  public boolean isIncomplete() {
    return completeness == Completeness.INCOMPLETE;
  }
}
