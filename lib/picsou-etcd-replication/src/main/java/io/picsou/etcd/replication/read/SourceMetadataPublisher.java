package io.picsou.etcd.replication.read;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.common.Timer;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.LeaseClient;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.lease.TtlTable;
import io.picsou.etcd.replication.readiness.StandbyHealth;
import io.picsou.etcd.replication.readiness.StatusPoller;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts into a log what etcd's events do not contain: the TTLs of leases and the size of the
 * database.
 *
 * <p>Replicas can get different results when they query these, but must produce identical entries.
 * They therefore write the results to the source cluster, and each of them turns the revision of
 * that write into the same entry.
 *
 * <pre>
 *   picsou/applied/ttl/LOG     v1 000000000000032c 694d81:60,694d85:3600
 *   picsou/applied/size/LOG    v1 734003200
 * </pre>
 *
 * The first number in the TTL key is the revision up to which all TTLs have been published, in
 * hexadecimal. It lets the other replicas skip a write that one of them has already made. Not
 * thread-safe.
 */
final class SourceMetadataPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(SourceMetadataPublisher.class);
  private static final int PREFIX_BYTES = valuePrefix(0).size();

  /** Limits the value, and thus its entry, to about 200 kB. */
  private static final int MAX_PENDING = 8_000;

  private final KvClient source;
  private final LeaseClient leases;
  private final StatusPoller status;
  private final String logName;
  private final ByteString ttlKey;
  private final ByteString sizeKey;
  private final Set<Long> pending = new LinkedHashSet<>();
  private long pendingUpTo;
  private long reportedBytes = StandbyHealth.MIN_SOURCE_BYTES;
  private final Timer retry = Timer.expired(Duration.ofSeconds(10));
  private boolean failing;

  SourceMetadataPublisher(KvClient source, String appliedPrefix, String logName) {
    this.source = source;
    this.leases = new LeaseClient(source);
    this.status = new StatusPoller(source);
    this.logName = logName;
    this.ttlKey = new SinkKeys(appliedPrefix, logName).ttls();
    this.sizeKey = new SinkKeys(appliedPrefix, logName).databaseSize();
  }

  /** Returns a value of the TTL key that has another table, but the revision of the last value. */
  static ByteString withTable(ByteString last, String table) {
    ByteString prefix =
        last.size() < PREFIX_BYTES ? valuePrefix(0) : last.substring(0, PREFIX_BYTES);
    return prefix.concat(ByteString.copyFromUtf8(table));
  }

  private static ByteString valuePrefix(long revision) {
    return new FieldWriter().word(HexFormat.of().toHexDigits(revision)).word("").value();
  }

  /**
   * Returns the entry headers for the metadata that a revision wrote. Malformed values are ignored.
   */
  List<Header> headersOf(RevisionEvents revision) {
    List<Header> headers = new ArrayList<>(0);
    for (Event event : revision.events()) {
      KeyValue metadata = event.getKv();
      if (metadata.getKey().equals(ttlKey) && metadata.getValue().size() > PREFIX_BYTES) {
        String table = metadata.getValue().substring(PREFIX_BYTES).toStringUtf8();
        if (TtlTable.isTable(table)) {
          headers.add(LeaseHeaders.ttls(table));
        }
      } else if (metadata.getKey().equals(sizeKey)
          && StoredNumber.decode(metadata.getValue()) != null) {
        headers.add(LeaseHeaders.size(StoredNumber.decode(metadata.getValue())));
      }
    }
    return headers;
  }

  /** Adds leases that were seen up to a revision. While writes fail, the oldest are dropped. */
  void add(Collection<Long> ids, long revision) {
    pending.addAll(ids);
    if (!ids.isEmpty()) {
      pendingUpTo = revision;
    }
    while (pending.size() > MAX_PENDING) {
      pending.remove(pending.iterator().next());
    }
  }

  /**
   * Writes the metadata that is due. A failure is retried later and never stops the log, because
   * the keys matter more than their TTLs.
   */
  void write() throws InterruptedException {
    if (!retry.isExpired()) {
      return;
    }
    try {
      writeTtls();
      writeSize();
      failing = false;
    } catch (RsmException e) {
      retry.reset();
      if (!failing) {
        LOG.warn(
            "{}. Unless another source of log {} writes the TTLs of leases, a promotion has to"
                + " estimate them",
            e.getMessage(),
            logName);
      }
      failing = true;
    }
  }

  /** Calls {@link #write} if TTLs remain from a failed write. */
  void retry() throws InterruptedException {
    if (!pending.isEmpty()) {
      write();
    }
  }

  /** Drops the pending leases, because a snapshot replaces their revisions. */
  void clear() {
    pending.clear();
  }

  private void writeTtls() throws InterruptedException {
    if (pending.isEmpty()) {
      return;
    }
    ByteString prefix = valuePrefix(pendingUpTo);
    KeyValue last = source.get("reading the TTLs of leases", ttlKey, 0);
    // A value that a replica wrote names a revision below the key's mod revision. Any other value
    // is overwritten.
    boolean isValid = last.getVersion() > 0 && isBelow(last, valuePrefix(last.getModRevision()));
    if (!isValid || isBelow(last, prefix)) {
      TxnRequest.Builder metadata =
          TxnRequest.newBuilder().addSuccess(Requests.put(ttlKey, prefix.concat(table())));
      if (isValid) {
        metadata.addCompare(Requests.value(ttlKey, Compare.CompareResult.LESS, prefix));
      }
      source.call("writing the TTLs of leases", metadata.build());
    }
    pending.clear();
  }

  /**
   * The revision has a fixed width, so the byte order of values is the order of their revisions.
   */
  private static boolean isBelow(KeyValue metadata, ByteString prefix) {
    return KeyInterval.ORDER.compare(metadata.getValue(), prefix) < 0;
  }

  private ByteString table() throws InterruptedException {
    Map<Long, Long> ttls = new LinkedHashMap<>();
    for (List<Long> window : Iterables.partition(pending, KvClient.MAX_IN_FLIGHT)) {
      ttls.putAll(leases.grantedTtls(window));
    }
    ttls.values().removeIf(ttl -> ttl <= 0);
    return ByteString.copyFromUtf8(TtlTable.encode(ttls));
  }

  private void writeSize() throws InterruptedException {
    long bytes = Math.max(status.poll().getDbSize(), StandbyHealth.MIN_SOURCE_BYTES);
    if (Math.abs(bytes - reportedBytes) > reportedBytes / 10) {
      source.call(
          "writing the size of the database",
          Requests.txn(List.of(Requests.put(sizeKey, StoredNumber.encode(bytes)))));
      reportedBytes = bytes;
    }
  }
}
