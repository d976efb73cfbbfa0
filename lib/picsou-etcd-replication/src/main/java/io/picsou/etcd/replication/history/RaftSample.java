package io.picsou.etcd.replication.history;

/**
 * One measurement of a cluster's Raft log. The index and the revision cannot be read atomically, so
 * the revision is read on both sides of the index. Immutable.
 *
 * @param index the index of the last committed entry
 * @param revisionBefore a revision that the cluster had reached at that index
 * @param revisionAfter a revision that includes all entries up to that index
 */
public record RaftSample(long term, long index, long revisionBefore, long revisionAfter) {
  /** Returns a position that the cluster has certainly reached. */
  public RaftPosition position() {
    return new RaftPosition(term, index, index - revisionAfter);
  }

  /**
   * Returns whether this can be a later state of the Raft log that has reached the position. The
   * term does not count: a member that has installed a Raft snapshot reports its old term until the
   * next write.
   */
  public boolean continues(RaftPosition earlier) {
    return index >= earlier.index() && index - revisionBefore >= earlier.surplus();
  }

  /** Returns whether the Raft log is long enough to have made all revisions after the given one. */
  boolean reachesBackTo(long revision) {
    return index >= revisionBefore - revision;
  }

  /** Returns whether the cluster has more revisions than its Raft log can have made. */
  public boolean showsPastRestore() {
    return !continues(RaftPosition.NEW_CLUSTER);
  }
}
