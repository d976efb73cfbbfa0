package io.picsou.etcd.replication.records;

/**
 * How fast a snapshot is sent. Immutable.
 *
 * <p>A {@link SnapshotMarker} stores only the size of the chunks, so one size is reserved for paced
 * snapshots. Sources of 1.9.0 refuse a marker with any further field. They also write markers of
 * the same snapshot, and would not write a separate key with them.
 *
 * @param isPaced whether the snapshot is spread over time, so that it does not delay new writes
 * @param chunkBytes the maximum size of a chunk. A single larger key gets a chunk of its own
 */
public record SnapshotSpeed(boolean isPaced, int chunkBytes) {
  private static final int PACED_CHUNK_BYTES = 128 << 10;

  public static final SnapshotSpeed PACED = new SnapshotSpeed(true, PACED_CHUNK_BYTES);

  public SnapshotSpeed {
    if (isPaced != (chunkBytes == PACED_CHUNK_BYTES)) {
      throw new IllegalArgumentException(
          "paced snapshots, and no others, have chunks of " + PACED_CHUNK_BYTES + " bytes");
    }
  }

  /** Returns the speed of a snapshot without pauses. */
  public static SnapshotSpeed full(int chunkBytes) {
    return new SnapshotSpeed(false, chunkBytes);
  }

  /** Decodes the field {@code bytes} of a marker. */
  static SnapshotSpeed ofStored(int bytes) {
    return bytes == PACED_CHUNK_BYTES ? PACED : full(bytes);
  }
}
