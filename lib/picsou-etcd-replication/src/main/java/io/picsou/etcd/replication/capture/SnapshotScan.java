package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.watch.Connection;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the remaining keys of a snapshot, one page at a time.
 *
 * <p>Each page is read at the current revision, which no compaction can remove. It delivers only
 * the keys that are unchanged since the snapshot began, because the watch delivers all others. The
 * read is linearizable, so it reflects every event that was delivered before it. A key's state from
 * the snapshot can therefore never follow a newer one from the watch. Not thread-safe.
 */
final class SnapshotScan {
  /** The keys of one page, and the position after them. */
  record Result(List<Change> changes, Position position) {}

  private final Page.Reader pages;

  /** The response for the last page. Unlike the page, it has all fields of the keys. */
  private RangeResponse response = RangeResponse.getDefaultInstance();

  SnapshotScan(Connection connection, KeyIntervals keys, ByteString nextKey) {
    KeyPages reader =
        new KeyPages(request -> {
          response = connection.range(request.get());
          return response;
        });
    this.pages = reader.at(0, keys.within(new KeyInterval(nextKey, ByteString.EMPTY)), false);
  }

  /** Returns the revision at which the last page was read, or 0 before the first one. */
  long pageRevision() {
    return response.getHeader().getRevision();
  }

  /** Reads the next page. After an exception, the next call reads the same keys. */
  Result next(Position from) throws InterruptedException {
    boolean lastPage = pages.next().last();
    long start = from.snapshot().revision();
    List<KeyValue> unchanged =
        response.getKvsList().stream().filter(each -> each.getModRevision() <= start).toList();
    List<Change> changes = new ArrayList<>(unchanged.size());
    Position position = from;
    for (KeyValue each : unchanged) {
      boolean lastKey = lastPage && changes.size() == unchanged.size() - 1;
      position =
          position.withSnapshot(
              lastKey ? null : new Position.Snapshot(start, KeyInterval.after(each.getKey())));
      ChangeChecksum newest = position.lastChange();
      if (newest == null || newest.revision() < each.getModRevision()) {
        position = position.withLastChange(ChangeChecksum.of(each));
      }
      changes.add(new Change(Change.Kind.READ, each.getKey(), null, each, start, 0, position));
    }
    return new Result(changes, lastPage ? position.withSnapshot(null) : position);
  }
}
