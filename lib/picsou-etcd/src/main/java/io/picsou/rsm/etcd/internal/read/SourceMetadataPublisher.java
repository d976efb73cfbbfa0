package io.picsou.rsm.etcd.internal.read;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Header;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdLease;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.lease.TtlTable;
import io.picsou.rsm.etcd.internal.readiness.StandbyHealth;
import io.picsou.rsm.etcd.internal.readiness.StatusPoller;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.keys.KeyInterval;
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
  private static final int HEAD_BYTES = head(0).size();

  /** Limits the value, and thus its entry, to about 200 kB. */
  private static final int MAX_PENDING = 8_000;

  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

  private final EtcdRequests source;
  private final EtcdLease leases;
  private final StatusPoller status;
  private final String log;
  private final ByteString ttlKey;
  private final ByteString sizeKey;
  private final Set<Long> pending = new LinkedHashSet<>();
  private long pendingUpTo;
  private long reportedBytes = StandbyHealth.MIN_SOURCE_BYTES;
  private long retryAtNanos = System.nanoTime();
  private boolean failing;

  SourceMetadataPublisher(EtcdRequests source, String appliedPrefix, String log) {
    this.source = source;
    this.leases = new EtcdLease(source);
    this.status = new StatusPoller(source::status);
    this.log = log;
    this.ttlKey = ByteString.copyFromUtf8(appliedPrefix + "ttl/" + log);
    this.sizeKey = ByteString.copyFromUtf8(appliedPrefix + "size/" + log);
  }

  private static ByteString head(long revision) {
    return ByteString.copyFromUtf8("v1 " + HexFormat.of().toHexDigits(revision) + " ");
  }

  /**
   * Returns the entry headers for the metadata that a revision wrote. Malformed values are ignored.
   */
  List<Header> headersOf(RevisionEvents revision) {
    List<Header> headers = new ArrayList<>(0);
    for (Event event : revision.events()) {
      KeyValue metadata = event.getKv();
      if (metadata.getKey().equals(ttlKey) && metadata.getValue().size() > HEAD_BYTES) {
        String table = metadata.getValue().substring(HEAD_BYTES).toStringUtf8();
        if (TtlTable.isTable(table)) {
          headers.add(LeaseHeaders.ttls(table));
        }
      } else if (metadata.getKey().equals(sizeKey)
          && SourceFact.decode(metadata.getValue()) != null) {
        headers.add(LeaseHeaders.size(SourceFact.decode(metadata.getValue())));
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
    if (System.nanoTime() - retryAtNanos < 0) {
      return;
    }
    try {
      writeTtls();
      writeSize();
      failing = false;
    } catch (RsmException e) {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      if (!failing) {
        LOG.warn(
            "{}. Unless another source of log {} writes the TTLs of leases, a promotion has to"
                + " estimate them",
            e.getMessage(),
            log);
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

  /** Drops the pending leases, because the log has left the history to which they belong. */
  void clear() {
    pending.clear();
  }

  private void writeTtls() throws InterruptedException {
    if (pending.isEmpty()) {
      return;
    }
    ByteString head = head(pendingUpTo);
    KeyValue last = source.get("reading the TTLs of leases", ttlKey, 0);
    // A valid value covers only revisions before its own. Any other was not written by this log.
    boolean isValid = last.getVersion() > 0 && isBelow(last, head(last.getModRevision()));
    if (!isValid || isBelow(last, head)) {
      TxnRequest.Builder metadata =
          TxnRequest.newBuilder().addSuccess(Requests.put(ttlKey, head.concat(table())));
      if (isValid) {
        metadata.addCompare(staysBelow(head));
      }
      source.call("writing the TTLs of leases", metadata.build());
    }
    pending.clear();
  }

  private static boolean isBelow(KeyValue metadata, ByteString head) {
    return KeyInterval.ORDER.compare(metadata.getValue(), head) < 0;
  }

  private Compare.Builder staysBelow(ByteString head) {
    return Compare.newBuilder()
        .setKey(ttlKey)
        .setTarget(Compare.CompareTarget.VALUE)
        .setResult(Compare.CompareResult.LESS)
        .setValue(head);
  }

  private ByteString table() throws InterruptedException {
    Map<Long, Long> ttls = new LinkedHashMap<>();
    for (List<Long> window : Iterables.partition(pending, EtcdRequests.MAX_IN_FLIGHT)) {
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
          TxnRequest.newBuilder()
              .addSuccess(Requests.put(sizeKey, SourceFact.encode(bytes)))
              .build());
      reportedBytes = bytes;
    }
  }
}
