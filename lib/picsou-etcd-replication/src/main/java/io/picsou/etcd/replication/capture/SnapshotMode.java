package io.picsou.etcd.replication.capture;

/** When a change stream takes a snapshot. The names are those of Debezium's snapshot modes. */
public enum SnapshotMode {
  /** When it has no position yet. */
  INITIAL,
  /** Never. Without a position, it starts at the current revision. */
  NO_DATA,
  /** When it has no position yet, or when etcd cannot continue from its position. */
  WHEN_NEEDED
}
