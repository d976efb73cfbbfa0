package io.picsou.rsm.etcd.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.etcd.keys.KeyInterval;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Cuts a marker's part out of the source's keys at its revision. Where it ends depends on the keys
 * alone, not on the pages in which they come. Not thread-safe.
 */
public final class PartCutter {
  private final KeyIntervals carried;
  private final Marker marker;
  private final int leaseBytes;
  private final Page.Reader keys;
  private final List<Page.Item> items = new ArrayList<>();
  private long bytes;

  /**
   * Prepares to read.
   *
   * @param carried all keys that the log carries
   * @param open reads these keys at the marker's revision
   */
  public PartCutter(KeyIntervals carried, Marker marker, Function<KeyIntervals, Page.Reader> open) {
    this(carried, marker, 0, open);
  }

  /**
   * As the other constructor.
   *
   * @param leaseBytes how much a lease adds to the size of its key
   */
  public PartCutter(
      KeyIntervals carried,
      Marker marker,
      int leaseBytes,
      Function<KeyIntervals, Page.Reader> open) {
    this.leaseBytes = leaseBytes;
    this.carried = carried;
    this.marker = marker;
    this.keys = open.apply(marker.keysOf(carried));
  }

  /** The part. If reading fails, a further call goes on where it was. */
  public SnapshotPart cut() throws InterruptedException {
    while (true) {
      Page page = keys.next();
      for (Page.Item each : page.items()) {
        int size = each.rest().size() + each.value().size() + (each.leased() ? leaseBytes : 0);
        if (!items.isEmpty() && bytes + size > marker.partBytes()) {
          return part(KeyInterval.after(items.get(items.size() - 1).rest()));
        }
        items.add(new Page.Item(each.rest(), each.value(), 0, each.lease(), each.created()));
        bytes += size;
      }
      if (page.last()) {
        return part(ByteString.EMPTY);
      }
    }
  }

  private SnapshotPart part(ByteString end) {
    return new SnapshotPart(carried, new KeyInterval(marker.from(), end), items);
  }
}
