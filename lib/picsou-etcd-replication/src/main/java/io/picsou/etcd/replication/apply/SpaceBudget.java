package io.picsou.etcd.replication.apply;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.readiness.Storage;
import java.time.Duration;

/**
 * Limits what old keys add to the database. Writing a key again supersedes its former revision,
 * which takes space until etcd compacts it. Each transaction stores the size of all superseded
 * revisions, as in {@code v1 1048576}, so the limit outlasts a restart or a takeover. That number
 * counts until its own revision is compacted. Not thread-safe.
 */
final class SpaceBudget {
  /** Replication fills the database too, so it is measured again after this many bytes. */
  private static final long MAX_CREDIT_BYTES = 64 << 20;

  /** The limit if the quota is unknown. */
  private static final long UNCHECKED_BYTES = 1 << 20;

  private static final int MAX_PERCENT_OF_QUOTA = 85;

  private static final long REFRESH_NANOS = Duration.ofSeconds(30).toNanos();

  private final EtcdCaller target;
  private final ByteString key;
  private long superseded;
  private long credit;

  /** The bytes that a recent compaction has released. etcd takes a while to free them. */
  private long compacted;

  private long compactedNanos;

  private long refreshedNanos;

  SpaceBudget(EtcdCaller target, ByteString key) {
    this.target = target;
    this.key = key;
  }

  /**
   * Returns how many more bytes may be superseded. In total, that is half of the distance between
   * the database file and 85% of the quota. The size of the file is the peak that the history has
   * reached so far, and unlike the bytes in use, it does not fall with a compaction or a bump.
   *
   * @param reserve further bytes to leave
   */
  static long credit(Storage storage, long superseded, long reserve) {
    if (!storage.alarms().isEmpty()) {
      return 0;
    } else if (!storage.isKnown()) {
      return UNCHECKED_BYTES - superseded;
    } else if (storage.quotaBytes() < 0) {
      return MAX_CREDIT_BYTES;
    }
    long room = storage.quotaBytes() / 100 * MAX_PERCENT_OF_QUOTA - reserve - storage.fileBytes();
    // The credit counts three times, because it may also make the file grow.
    return Math.min(MAX_CREDIT_BYTES, (room - 2 * superseded) / 3);
  }

  /** Returns the bytes that may be written until the next {@link #update}. */
  long credit() {
    return credit;
  }

  void update(Storage storage, long reserve) throws InterruptedException {
    refresh();
    credit = credit(storage, superseded, reserve);
  }

  /** Reads the stored size, and whether it is compacted. It leaves no credit. */
  void refresh() throws InterruptedException {
    refreshedNanos = System.nanoTime();
    credit = 0;
    KeyValue stored = target.get("reading the size of superseded revisions", key, 0);
    long bytes = StoredNumber.decodeOr(stored.getValue(), 0);
    try {
      if (bytes > 0) {
        target.get("checking the compaction", key, stored.getModRevision() - 1);
      }
      superseded = bytes;
    } catch (HistoryUnavailableException e) {
      if (superseded > 0) {
        compacted = superseded;
        compactedNanos = refreshedNanos;
      }
      superseded = 0;
    }
    if (refreshedNanos - compactedNanos >= REFRESH_NANOS) {
      compacted = 0;
    }
  }

  void refreshIfDue() throws InterruptedException {
    if (supersededBytes() > 0 && System.nanoTime() - refreshedNanos >= REFRESH_NANOS) {
      refresh();
    }
  }

  /** Returns the bytes that superseded revisions may still take in the database. */
  long supersededBytes() {
    return superseded + compacted;
  }

  /** Returns the operation for a transaction that adds this many bytes. */
  RequestOp put(long growth) {
    return Requests.put(key, StoredNumber.encode(superseded + growth));
  }

  void onWritten(long growth) {
    superseded += growth;
    credit -= growth;
  }
}
