package io.picsou.rsm.etcd.internal.readiness;

/**
 * The readiness metrics of a standby. Each is 0 while it is unknown.
 *
 * @param revisionGap see {@link RevisionGap}
 * @param targetDatabaseBytes bytes in use in the standby's database, which a compaction lowers
 * @param sourceDatabaseBytes size of the source's database file, at least {@link #MIN_SOURCE_BYTES}
 */
public record StandbyHealth(long revisionGap, long targetDatabaseBytes, long sourceDatabaseBytes) {
  public static final StandbyHealth UNKNOWN = new StandbyHealth(0, 0, 0);

  /** Smaller databases count as this large, so their sources need not report their size. */
  public static final long MIN_SOURCE_BYTES = 16 << 20;

  private static final long SLACK_BYTES = 8 << 20;

  /** Half of etcd's default quota. */
  private static final long LARGE_BYTES = 1 << 30;

  /** Whether the standby seems to keep history that the source has compacted. */
  boolean outgrowsSource() {
    long limit = sourceDatabaseBytes == 0 ? LARGE_BYTES : sourceDatabaseBytes / 4 * 5 + SLACK_BYTES;
    return targetDatabaseBytes > limit;
  }
}
