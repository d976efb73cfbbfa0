package io.picsou.rsm.etcd.mirror;

/**
 * How far a mirror has got.
 *
 * @param phase what it does now
 * @param compared keys of the source that the present copy has read
 * @param written keys that were put or deleted in the target since the start
 * @param revision of the source that the target shows; in a copy, for the keys copied so far
 * @param lagRevisions by how many revisions the source is ahead
 * @param lagSeconds for how long the source has been ahead
 * @param outage why it does not get on; null if it does
 * @param left how many keys and how much time a copy still takes, in words; null if not known
 * @param revisionGap by how many revisions the source is ahead of the target's own revision
 * @param targetDatabaseBytes bytes in use in the target's database; 0 if unknown
 * @param sourceDatabaseBytes size of the source's database, at least 16 MiB; 0 if unknown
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
    long sourceDatabaseBytes) {
  /** Without the readiness metrics. */
  public MirrorProgress(
      Phase phase,
      long compared,
      long written,
      long revision,
      long lagRevisions,
      double lagSeconds,
      String outage,
      String left) {
    this(phase, compared, written, revision, lagRevisions, lagSeconds, outage, left, 0, 0, 0);
  }

  /** Without words on what is left. */
  public MirrorProgress(
      Phase phase,
      long compared,
      long written,
      long revision,
      long lagRevisions,
      double lagSeconds,
      String outage) {
    this(phase, compared, written, revision, lagRevisions, lagSeconds, outage, null);
  }

  /** What a mirror does. */
  public enum Phase {
    /** Connects to both clusters. */
    STARTING,
    /** Another instance is active. */
    WAITING,
    /** Makes existing keys equal. */
    COPYING,
    /** Carries new changes. */
    FOLLOWING
  }
}
