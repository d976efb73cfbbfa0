package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Builds the snapshot chunk of a marker from the source's keys at the marker's revision. The end of
 * the chunk depends only on the keys, and not on how they are paged, so all replicas build the same
 * chunk. Not thread-safe.
 */
public final class SnapshotChunkBuilder {
  private final KeyIntervals replicated;
  private final SnapshotMarker marker;
  private final int leaseBytes;
  private final Page.Reader keys;
  private final List<Page.Item> items = new ArrayList<>();
  private long bytes;

  /**
   * Creates a builder without reading any key.
   *
   * @param replicated all keys that the log replicates
   * @param leaseBytes how much a lease adds to the size of its key
   * @param open opens a reader for some of these keys at the marker's revision
   */
  public SnapshotChunkBuilder(
      KeyIntervals replicated,
      SnapshotMarker marker,
      int leaseBytes,
      Function<KeyIntervals, Page.Reader> open) {
    this.leaseBytes = leaseBytes;
    this.replicated = replicated;
    this.marker = marker;
    this.keys = open.apply(marker.keysOf(replicated));
  }

  /** Returns the chunk. If a read fails, the next call resumes where it stopped. */
  public SnapshotChunk build() throws InterruptedException {
    while (true) {
      Page page = keys.next();
      for (Page.Item each : page.items()) {
        int size = each.suffix().size() + each.value().size() + (each.leased() ? leaseBytes : 0);
        if (!items.isEmpty() && bytes + size > marker.speed().chunkBytes()) {
          return chunk(KeyInterval.after(items.get(items.size() - 1).suffix()));
        }
        items.add(new Page.Item(each.suffix(), each.value(), 0, each.lease(), each.created()));
        bytes += size;
      }
      if (page.last()) {
        return chunk(ByteString.EMPTY);
      }
    }
  }

  private SnapshotChunk chunk(ByteString end) {
    return new SnapshotChunk(replicated, new KeyInterval(marker.from(), end), items);
  }
}
