package io.picsou.rsm.etcd.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.internal.records.SnapshotMarker;
import io.picsou.rsm.etcd.keys.KeyIntervals;

/**
 * A snapshot marker, which declares that the entry of its revision is a snapshot chunk.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public record Marker(long start, long shift, int partBytes, String keys, ByteString from) {
  public static final ByteString BEGIN_WITH_LEASES = SnapshotMarker.BEGIN_WITH_LEASES;

  static Marker of(SnapshotMarker marker) {
    return new Marker(
        marker.start(), marker.shift(), marker.chunkBytes(), marker.keys(), marker.from());
  }

  SnapshotMarker delegate() {
    return new SnapshotMarker(start, shift, partBytes, keys, from);
  }

  public static Marker first(long shift, int partBytes, String keys) {
    return of(SnapshotMarker.first(shift, partBytes, keys));
  }

  public static boolean isMarker(ByteString value) {
    return SnapshotMarker.isMarker(value);
  }

  public static Marker parse(ByteString value) {
    return of(SnapshotMarker.parse(value));
  }

  public boolean isFirst() {
    return delegate().isFirst();
  }

  public boolean isEnd() {
    return delegate().isEnd();
  }

  public KeyIntervals keysOf(KeyIntervals replicated) {
    return delegate().keysOf(replicated);
  }

  public Marker next(long revision, SnapshotPart chunk) {
    return of(delegate().next(revision, chunk.delegate()));
  }

  public Marker again(long revision) {
    return of(delegate().again(revision));
  }

  public ByteString value() {
    return delegate().value();
  }
}
