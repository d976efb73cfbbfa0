package io.picsou.etcd.replication.readiness;

/**
 * The readiness metrics of a standby. Each is 0 while it is unknown.
 *
 * @param revisionGap the {@link RevisionGap#size} of the gap to the source
 * @param targetDatabaseBytes the bytes in use in the standby's database, which a compaction reduces
 * @param sourceDatabaseBytes the size of the source's database file, rounded up to {@link
 *     #MIN_SOURCE_BYTES} if it is smaller, plus the bytes of {@link StandbyMonitor#allowFor}
 */
public record StandbyHealth(long revisionGap, long targetDatabaseBytes, long sourceDatabaseBytes) {
  public static final StandbyHealth UNKNOWN = new StandbyHealth(0, 0, 0);

  /**
   * Smaller databases are assumed to have this size, so a source need not report a size below it.
   */
  public static final long MIN_SOURCE_BYTES = 16 << 20;

  private static final long SLACK_BYTES = 8 << 20;

  /**
   * The limit that applies while the source's size is unknown. It is half of etcd's default quota.
   */
  private static final long LARGE_BYTES = 1 << 30;

  /** Returns whether the standby seems to keep history that the source has compacted. */
  boolean outgrowsSource() {
    long limit = sourceDatabaseBytes == 0 ? LARGE_BYTES : sourceDatabaseBytes / 4 * 5 + SLACK_BYTES;
    return targetDatabaseBytes > limit;
  }
}
