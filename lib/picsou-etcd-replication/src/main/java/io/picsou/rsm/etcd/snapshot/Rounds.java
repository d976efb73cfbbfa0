package io.picsou.rsm.etcd.snapshot;

import io.picsou.rsm.etcd.internal.snapshot.SnapshotSelector;

/**
 * Decides whether a replica joins the latest snapshot or starts a new one. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class Rounds {
  private final SnapshotSelector delegate;

  public Rounds(String keysDigest, int chunkBytes) {
    this.delegate = new SnapshotSelector(keysDigest, chunkBytes);
  }

  /** The current marker in the source, and the revision in which it was written. */
  public record Found(Marker marker, long revision) {
    private SnapshotSelector.Found delegate() {
      return new SnapshotSelector.Found(marker.delegate(), revision);
    }

    public long start() {
      return delegate().start();
    }
  }

  /** The revision at which to join a snapshot or 0, and the marker to write or null. */
  public record Step(long join, Marker begin) {}

  public Step next(Found found, long revision, long last, long nowMicros) {
    SnapshotSelector.Step step =
        delegate.next(found == null ? null : found.delegate(), revision, last, nowMicros);
    return new Step(step.join(), step.begin() == null ? null : Marker.of(step.begin()));
  }
}
