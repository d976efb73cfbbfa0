package io.picsou.etcd.replication.snapshot;

import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;

/**
 * Decides where a replica resumes after it has lost its offset in the source's history. It joins
 * the latest snapshot if that can still be read from its first marker, and otherwise starts a new
 * one. Not thread-safe.
 */
public final class SnapshotSelector {
  /** How long a snapshot in progress may stall before a new one is started. */
  static final long STALL_TIMEOUT_MICROS = 5_000_000;

  private final String keysDigest;
  private final int chunkBytes;
  private long highestShift;
  private long triedStart;
  private long lastMarkerRevision;
  private long lastProgressMicros;

  /**
   * Creates the state for one replica.
   *
   * @param keysDigest the digest of the log's key filter
   * @param chunkBytes the maximum chunk size of a new snapshot
   */
  public SnapshotSelector(String keysDigest, int chunkBytes) {
    this.keysDigest = keysDigest;
    this.chunkBytes = chunkBytes;
  }

  /**
   * The current marker in the source.
   *
   * @param revision the revision in which it was written
   */
  public record Found(SnapshotMarker marker, long revision) {
    /** The revision of the snapshot's first marker. */
    public long start() {
      return marker.isFirst() ? revision : marker.start();
    }
  }

  /**
   * What to do next. At most one of the two is set. If neither is, the caller waits and asks again.
   *
   * @param join the revision of the first marker, at which to resume; 0 if there is none
   * @param begin the marker to write, provided that the marker key is unchanged; null if there is
   *     none
   */
  public record Step(long join, SnapshotMarker begin) {
    private static final Step WAIT = new Step(0, null);
  }

  /**
   * Records a shift that the log has had. A new snapshot is numbered above it, whatever the time
   * is.
   */
  public void onShiftSeen(long shift) {
    highestShift = Math.max(highestShift, shift);
  }

  /**
   * Returns the next step. Call it again whenever a step has failed.
   *
   * @param found null if the source has no marker
   * @param revision the current revision of the source
   * @param last the last sequence number that this replica has produced
   */
  public Step next(Found found, long revision, long last, long nowMicros) {
    if (found == null) {
      return begin(Math.max(nowMicros, last), revision);
    }
    onShiftSeen(found.marker().shift());
    long start = found.start();
    boolean sameKeys = found.marker().keys().equals(keysDigest);
    if (sameKeys && start != triedStart && start + found.marker().shift() > last) {
      triedStart = start;
      return new Step(start, null);
    }
    if (sameKeys && !found.marker().isEnd() && isProgressing(found.revision(), nowMicros)) {
      return Step.WAIT;
    }
    return begin(Math.max(nowMicros, last), revision);
  }

  private boolean isProgressing(long revision, long nowMicros) {
    if (revision != lastMarkerRevision) {
      lastMarkerRevision = revision;
      lastProgressMicros = nowMicros;
    }
    return nowMicros - lastProgressMicros < STALL_TIMEOUT_MICROS;
  }

  /**
   * Starts a snapshot whose sequence numbers are above the current time in microseconds. No log
   * gets that far by counting, so no replica has used them, even if the source was restored. They
   * are also above those of each known shift, in case the clock has stepped back.
   */
  private Step begin(long highestUsedSequence, long revision) {
    // The shift rises by more than any revision, so no older sequence number maps to a revision.
    long shift = Math.max(highestUsedSequence - revision, highestShift + revision);
    return new Step(0, SnapshotMarker.first(shift, SnapshotSpeed.full(chunkBytes), keysDigest));
  }
}
