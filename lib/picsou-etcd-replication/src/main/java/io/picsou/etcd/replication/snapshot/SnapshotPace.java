package io.picsou.etcd.replication.snapshot;

import java.time.Duration;

/**
 * Spreads a paced snapshot over at most a quarter of the snapshot interval. The rate follows from
 * the size of the database alone, so all replicas agree on it, also after a restart.
 *
 * <p>Keys that clients create ahead of the snapshot come on top of that rate, or a queue with
 * ascending keys could outrun it. They are credited when they are created, because sending them
 * free of charge later would cause a burst. Not thread-safe.
 *
 * <p>A sink recognizes full speed by a chunk with several keys that exceeds the size of a paced
 * one. If nearly all values are larger than that, it takes every snapshot for a paced one.
 */
final class SnapshotPace {

  /** etcd's default quota stands for the size of a database whose status the user may not read. */
  private static final long ASSUMED_BYTES = 2L << 30;

  /**
   * The chunks of this much time may be sent at once. That makes up for slow polls, and covers a
   * small database.
   */
  private static final long BURST_MILLIS = 3_000;

  private final double maxMillis;
  private final double minBytesPerMilli;
  private long databaseBytes = ASSUMED_BYTES;
  private double dueMillis;

  /** How much of the next chunks causes no pause. */
  private long creditBytes;

  /**
   * The size of the latest snapshot so far. That of the database stands for a part that this
   * replica has not read.
   */
  private long snapshotBytes;

  /** Without an interval, a paced snapshot takes as long as a daily one. */
  SnapshotPace(Duration interval, int minBytesPerSecond) {
    this.minBytesPerMilli = minBytesPerSecond / 1_000.0;
    this.maxMillis = (interval.isZero() ? Duration.ofDays(1) : interval).toMillis() / 4.0;
  }

  void setDatabaseBytes(long bytes) {
    databaseBytes = bytes;
  }

  /** Records that a client has created a key which the snapshot has yet to reach. */
  void onKeyCreated(long bytes) {
    creditBytes += bytes;
  }

  /**
   * Records a chunk, whichever replica has written its marker. A replica that reads a backlog waits
   * only for the last chunk.
   */
  void onChunk(boolean isFirst, long bytes, long nowMillis) {
    if (isFirst) {
      snapshotBytes = bytes;
      dueMillis = 0;
      creditBytes = 0;
    } else {
      snapshotBytes = (snapshotBytes == 0 ? databaseBytes : snapshotBytes) + bytes;
    }
    long credited = Math.min(bytes, creditBytes);
    creditBytes -= credited;
    dueMillis =
        Math.max((double) (nowMillis - BURST_MILLIS), Math.min(dueMillis, (double) nowMillis))
            + millisFor(bytes - credited);
  }

  /** Returns whether the next chunk may follow. */
  boolean isDue(long nowMillis) {
    return nowMillis >= dueMillis;
  }

  /** Returns for how long a snapshot like the last one is expected to pause in total. */
  long durationMillis() {
    long bytes = Math.min(snapshotBytes, databaseBytes);
    return Math.max(0, (long) millisFor(bytes) - BURST_MILLIS);
  }

  private double millisFor(long bytes) {
    return bytes / Math.max(minBytesPerMilli, databaseBytes / maxMillis);
  }
}
