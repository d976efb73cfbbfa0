package io.picsou.rsm.etcd.snapshot;

import io.picsou.rsm.etcd.internal.records.SnapshotChunk;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import java.util.List;

/**
 * A snapshot chunk, which lists all replicated keys in one interval.
 *
 * @deprecated This is an implementation detail, and has no replacement.
 */
@Deprecated
public record SnapshotPart(KeyIntervals carried, KeyInterval interval, List<Page.Item> items) {
  public SnapshotPart {
    items = List.copyOf(items);
  }

  static SnapshotPart of(SnapshotChunk chunk) {
    return new SnapshotPart(chunk.replicated(), chunk.interval(), chunk.items());
  }

  SnapshotChunk delegate() {
    return new SnapshotChunk(carried, interval, items);
  }

  public static boolean isPart(byte[] payload) {
    return SnapshotChunk.isChunk(payload);
  }

  public static SnapshotPart decode(byte[] payload) {
    return of(SnapshotChunk.decode(payload));
  }

  public boolean isLast() {
    return delegate().isLast();
  }

  public KeyIntervals keys() {
    return delegate().keys();
  }

  public byte[] encode() {
    return delegate().encode();
  }
}
