package io.picsou.rsm.etcd.snapshot;

import io.picsou.rsm.etcd.internal.snapshot.SnapshotChunkBuilder;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import java.util.function.Function;

/**
 * Builds the snapshot chunk of a marker. Not thread-safe.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public final class PartCutter {
  private final SnapshotChunkBuilder delegate;

  public PartCutter(
      KeyIntervals replicated, Marker marker, Function<KeyIntervals, Page.Reader> open) {
    this(replicated, marker, 0, open);
  }

  public PartCutter(
      KeyIntervals replicated,
      Marker marker,
      int leaseBytes,
      Function<KeyIntervals, Page.Reader> open) {
    this.delegate = new SnapshotChunkBuilder(replicated, marker.delegate(), leaseBytes, open);
  }

  public SnapshotPart cut() throws InterruptedException {
    return SnapshotPart.of(delegate.build());
  }
}
