package io.picsou.standby.mirror;

/**
 * The progress of a mirror.
 *
 * @param phase what it is doing
 * @param compared how many source keys the current copy has read
 * @param written how many keys were put or deleted in the target since the start
 * @param revision the source revision that the target has reached. During a copy, it applies to the
 *     keys copied so far.
 * @param lagRevisions by how many revisions the source is ahead
 * @param lagSeconds for how long the source has been ahead
 * @param outage why it cannot make progress, or null
 * @param left describes how many keys and how much time a copy still needs; null if unknown
 * @param revisionGap by how many revisions the source is ahead of the target's own revision
 * @param targetDatabaseBytes bytes in use in the target's database; 0 if unknown
 * @param sourceDatabaseBytes size of the source's database, at least 16 MiB; 0 if unknown
 * @param copyAgeSeconds the target has all writes of the source that are older than this; NaN if
 *     unknown, as it is unless the source's settings have {@code etcd.heartbeat.interval.ms}
 */
public record MirrorProgress(
    Phase phase,
    long compared,
    long written,
    long revision,
    long lagRevisions,
    double lagSeconds,
    String outage,
    String left,
    long revisionGap,
    long targetDatabaseBytes,
    long sourceDatabaseBytes,
    double copyAgeSeconds) {

  /** What a mirror does. */
  public enum Phase {
    /** Connects to both clusters. */
    STARTING,
    /** Another instance is active. */
    WAITING,
    /** Makes existing keys equal. */
    COPYING,
    /** Replicates new changes. */
    FOLLOWING
  }
}
