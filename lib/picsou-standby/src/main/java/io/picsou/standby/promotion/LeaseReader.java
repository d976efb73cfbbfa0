package io.picsou.standby.promotion;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyPages;
import io.picsou.etcd.client.keys.Page;
import io.picsou.etcd.client.scan.KeyCount;
import io.picsou.etcd.client.scan.ProgressListener;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.LeaseRecord;
import io.picsou.etcd.replication.lease.StoredLeases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads lease records together with the keys that they describe, and keeps neither. Not
 * thread-safe.
 */
final class LeaseReader {
  private final KvClient etcd;
  private final Standby standby;
  private final LeaseKeys layout;
  private final KeyReader keys;
  private final KeyPages pages;
  private final LeaseIds ids;

  private record Stored(ByteString key, LeaseRecord record, long revision) {}

  LeaseReader(KvClient etcd, Standby standby, RequestLimits limits) throws InterruptedException {
    this.etcd = etcd;
    this.standby = standby;
    this.layout = standby.leaseKeys();
    this.keys = new KeyReader(etcd, limits);
    this.pages = new KeyPages(next -> etcd.range("reading lease records", next.get()));
    this.ids = LeaseIds.read(etcd, standby);
  }

  /** Returns the recorded TTLs in seconds, by the lease IDs of the source. */
  static Map<Long, Long> readTtls(KvClient etcd, Standby standby) throws InterruptedException {
    LeaseKeys layout = standby.leaseKeys();
    KeyPages tables = new KeyPages(next -> etcd.range("reading lease records", next.get()));
    Map<Long, Long> ttls = new HashMap<>();
    new StoredLeases(layout, tables, layout.tables())
        .read()
        .tables()
        .values()
        .forEach(ttls::putAll);
    return ttls;
  }

  long countRecords() throws InterruptedException {
    return KeyCount.of(etcd, records(), 0);
  }

  private KeyIntervals records() {
    return KeyIntervals.ofPrefixes(List.of(layout.records()));
  }

  /** Reads all keys of the range that have a record. */
  void readAll(Consumer<LeasedKey> consumer, ProgressListener progress)
      throws InterruptedException {
    Page.Reader reader =
        pages.at(
            0,
            records(),
            /* keysOnly= */ false,
            layout.records().size(),
            standby.scope()::contains);
    long done = 0;
    Page page;
    do {
      page = reader.next();
      readKeys(
          page.items().stream()
              .map(each ->
                  new Stored(each.suffix(), LeaseRecord.decode(each.value()), each.revision()))
              .toList(),
          consumer);
      done += page.items().size();
      progress.onProgress("reading leased keys", done, done + pages.keysLeft());
    } while (!page.last());
  }

  /** Reads those of the given keys that have a record. */
  void read(List<ByteString> names, Consumer<LeasedKey> consumer) throws InterruptedException {
    List<Stored> records = new ArrayList<>();
    keys.read(
        names,
        layout::record,
        (name, found) ->
            records.add(
                new Stored(name, LeaseRecord.decode(found.getValue()), found.getModRevision())));
    readKeys(records, consumer);
  }

  private void readKeys(List<Stored> records, Consumer<LeasedKey> consumer)
      throws InterruptedException {
    keys.read(
        records.stream().filter(each -> each.record() != null).toList(),
        Stored::key,
        (stored, key) -> consumer.accept(combine(stored, key)));
  }

  private LeasedKey combine(Stored stored, KeyValue key) {
    KeyLease lease = stored.record().lease();
    ByteString value = key.getVersion() > 0 ? key.getValue() : stored.record().savedValue();
    LeasedKey.State state = LeasedKey.State.PENDING;
    if (value == null) {
      state = LeasedKey.State.MISSING;
      value = ByteString.EMPTY;
    } else if (ids.replaces(key.getLease(), lease.id())) {
      state = LeasedKey.State.ATTACHED;
    } else if (key.getModRevision() > stored.revision()) {
      state = LeasedKey.State.STALE;
    } else if (ids.revision() > 0 && key.getCreateRevision() > ids.revision()) {
      state = LeasedKey.State.CREATED;
    }
    // A substring would keep the whole name of the record in memory.
    ByteString name = ByteString.copyFrom(stored.key().asReadOnlyByteBuffer());
    return new LeasedKey(
        name,
        state,
        value,
        value.size(),
        Checksum.hash(name, value),
        lease,
        key.getCreateRevision(),
        key.getModRevision(),
        state == LeasedKey.State.ATTACHED ? key.getLease() : 0);
  }
}
