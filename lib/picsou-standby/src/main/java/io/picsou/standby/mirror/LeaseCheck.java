package io.picsou.standby.mirror;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.readiness.SinkPosition;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.util.Collections;

/**
 * Checks that a promotion of the target would give keys the leases that they have at the source. It
 * reads the lease records page by page, so keys must be checked in ascending order. Not
 * thread-safe.
 */
final class LeaseCheck {
  private static final long NEVER = Long.MAX_VALUE;
  private static final String READING = "reading whether leases are replicated";

  private final Page.Reader records;

  /** Keys that the source has written after this revision must have their records. */
  private final long recordedAfter;

  private PeekingIterator<Page.Item> page = Iterators.peekingIterator(Collections.emptyIterator());
  private boolean isLastPage;

  enum Verdict {
    SAME,
    DIFFERENT,
    /** The key has a lease, which the replication was not expected to record. */
    UNRECORDED
  }

  /** Takes a reader that returns each record under the suffix of its key. */
  LeaseCheck(Page.Reader records, long recordedAfter) {
    this.records = records;
    this.recordedAfter = recordedAfter;
  }

  /** Returns the source revision after which a mirror has recorded all leases. */
  static long recordedAfter(EtcdCaller target, LeaseKeys layout) throws InterruptedException {
    return isRecorded(target, layout, SourceFact.REVISION) ? 0 : NEVER;
  }

  /** Returns the same for a log that a sink has applied up to a source revision. */
  static long recordedAfter(
      EtcdCaller target, LeaseKeys layout, EtcdCaller source, SinkKeys log, long applied)
      throws InterruptedException {
    KeyValue setting = Requests.ifAllowed(() -> source.get(READING, log.sourceName(), 0));
    KeyValue marker = SinkPosition.Source.read(source, log).marker();
    if (setting == null
        || marker == null
        || !setting.getValue().equals(LeaseSwitch.ON)
        || !isRecorded(target, layout, SourceFact.SHIFT)) {
      return NEVER;
    }
    // If leases were switched on later, the records of older keys come with a snapshot.
    boolean hasSnapshot =
        marker.getVersion() == 0
            || (marker.getModRevision() <= applied
                && SnapshotMarker.isMarker(marker.getValue())
                && SnapshotMarker.parse(marker.getValue()).isEnd());
    return hasSnapshot && setting.getModRevision() <= applied ? 0 : setting.getModRevision();
  }

  private static boolean isRecorded(EtcdCaller target, LeaseKeys layout, SourceFact fact)
      throws InterruptedException {
    KeyValue stored = Requests.ifAllowed(() -> target.get(READING, layout.fact(fact), 0));
    return stored != null && stored.getVersion() > 0;
  }

  /** Compares the leases of a key that both clusters have. */
  Verdict check(Page.Item original, Page.Item copy) throws InterruptedException {
    Page.Item stored = recordedAfter == NEVER ? null : find(copy.suffix());
    LeaseRecord record = stored == null ? null : LeaseRecord.decode(stored.value());
    boolean isValid = record != null && copy.revision() <= stored.revision();
    if (original.lease() == (isValid ? record.lease().id() : 0)
        && (original.leased() || !copy.leased())) {
      return Verdict.SAME;
    }

    boolean mayLackRecord =
        original.leased() && stored == null && original.revision() <= recordedAfter;
    return mayLackRecord ? Verdict.UNRECORDED : Verdict.DIFFERENT;
  }

  private Page.Item find(ByteString suffix) throws InterruptedException {
    while (page.hasNext() || !isLastPage) {
      if (!page.hasNext()) {
        Page next = records.next();
        page = Iterators.peekingIterator(next.items().iterator());
        isLastPage = next.last();
      } else if (KeyInterval.ORDER.compare(page.peek().suffix(), suffix) < 0) {
        page.next();
      } else {
        return page.peek().suffix().equals(suffix) ? page.peek() : null;
      }
    }
    return null;
  }
}
