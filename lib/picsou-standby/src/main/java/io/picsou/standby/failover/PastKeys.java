package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import io.picsou.standby.planner.Deletions.Proof;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tells whether keys existed at an earlier revision of a cluster. It reads that revision at most
 * once, page by page, so the keys must be looked up in ascending order. Not thread-safe.
 */
final class PastKeys {
  private final Page.Reader reader;
  private Page page = new Page(List.of(), /* last= */ false);
  private int position;
  private boolean compacted;

  PastKeys(Page.Reader reader) {
    this.reader = reader;
  }

  /**
   * Looks up a key, without the prefix that the reader strips. It counts as absent unless it
   * matches.
   */
  Proof lookUp(ByteString suffix, Predicate<Page.Item> matches) throws InterruptedException {
    while (!compacted) {
      for (; position < page.items().size(); position++) {
        int order = KeyInterval.ORDER.compare(page.items().get(position).suffix(), suffix);
        if (order >= 0) {
          return order == 0 && matches.test(page.items().get(position))
              ? Proof.EXISTED
              : Proof.ABSENT;
        }
      }
      if (page.last()) {
        return Proof.ABSENT;
      }
      try {
        page = reader.next();
        position = 0;
      } catch (HistoryUnavailableException e) {
        compacted = true;
      }
    }
    return Proof.UNREADABLE;
  }
}
