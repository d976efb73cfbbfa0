package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;

/**
 * Where the change stream of one prefix resumes. Immutable.
 *
 * @param clusterId the cluster's ID in hexadecimal, or null to accept any cluster
 * @param revision the last revision from which events were delivered, or that is known to have none
 * @param index the last delivered event of that revision, counted from 0; {@link #WHOLE} if the
 *     revision has no further events
 * @param snapshot null unless a snapshot is in progress
 * @param lastChange the newest change that was delivered, or null if there is none
 */
public record Position(
    String clusterId, long revision, int index, Snapshot snapshot, ChangeChecksum lastChange) {
  /** The index of a revision that was delivered completely. */
  public static final int WHOLE = -1;

  /**
   * A snapshot in progress.
   *
   * @param revision the revision at which it began. Later changes come from the watch.
   * @param nextKey the first key that remains to be read
   */
  public record Snapshot(long revision, ByteString nextKey) {}

  /** Returns the last revision that was delivered completely. */
  public long completed() {
    return index == WHOLE ? revision : revision - 1;
  }

  /** Returns whether an event is at or before this position. */
  boolean includes(long eventRevision, int eventIndex) {
    return eventRevision <= completed() || (eventRevision == revision && eventIndex <= index);
  }

  Position at(long newRevision, int newIndex) {
    return new Position(clusterId, newRevision, newIndex, snapshot, lastChange);
  }

  Position in(String newClusterId) {
    return new Position(newClusterId, revision, index, snapshot, lastChange);
  }

  /**
   * Returns this position with a snapshot that begins here. It covers all of a partly delivered
   * revision, whose first events the watch does not repeat.
   */
  public Position withNewSnapshot() {
    return withSnapshot(new Snapshot(revision, ByteString.EMPTY));
  }

  Position withSnapshot(Snapshot newSnapshot) {
    return new Position(clusterId, revision, index, newSnapshot, lastChange);
  }

  Position withLastChange(ChangeChecksum change) {
    return new Position(clusterId, revision, index, snapshot, change);
  }
}
