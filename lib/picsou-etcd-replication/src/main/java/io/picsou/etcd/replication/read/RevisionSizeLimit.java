package io.picsou.etcd.replication.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.EntryCodec;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.rsm.RsmException;

/**
 * Detects the revisions that are too large for one entry, so that a snapshot can replace them.
 *
 * <p>etcd limits the size of a request, but not the number of keys that it deletes. The check also
 * works on the beginning of a revision, so a reader can give up before it has buffered the rest. A
 * replica leaves such a revision out, and never encodes it in another way. Replicas with different
 * limits therefore still agree on every entry that they produce. Immutable.
 */
public final class RevisionSizeLimit {
  /** Below this limit the chunks of a snapshot might not fit either. */
  private static final long MIN_RECORD_BYTES = 600_000;

  /** Keys that the log leaves out are in no entry, but a reader has to buffer them too. */
  private static final long MAX_BUFFERED_BYTES = 2L * EntryCodec.MAX_ENTRY_BYTES;

  /** The headers of a record are hexadecimal. */
  private static final int LEASE_BYTES = 2 * LeaseHeaders.BYTES_PER_KEY;

  private final EtcdConfig config;
  private final KeyIntervals replicatedKeys;
  private final ByteString appliedPrefix;
  private final boolean hasSnapshots;
  private final long maxRecordBytes;

  /**
   * Creates the limit of one log.
   *
   * @param maxRecordBytes how large the payload and the headers of one record may be
   */
  public RevisionSizeLimit(EtcdConfig config, boolean hasSnapshots, long maxRecordBytes) {
    this.config = config;
    this.replicatedKeys = config.replicatedKeys();
    this.appliedPrefix = ByteString.copyFromUtf8(config.appliedPrefix());
    this.hasSnapshots = hasSnapshots && maxRecordBytes >= MIN_RECORD_BYTES;
    this.maxRecordBytes = Math.min(maxRecordBytes, EntryCodec.MAX_ENTRY_BYTES);
  }

  /**
   * Checks a revision, or its first events. A revision passes if one of its keys alone is too large
   * for a record, because a snapshot would contain that key too. The error for the record then says
   * which limit to raise.
   *
   * @throws HistoryUnavailableException if a snapshot must replace the revision
   * @throws RsmException if it is too large for any entry, and the log has no snapshots
   */
  public void check(RevisionEvents revision) {
    long buffered = 0;
    long payload = 0;
    long headers = 0;
    long largest = 0;
    boolean isForwarded = true;
    for (Event event : revision.events()) {
      KeyValue kv = event.getKv();
      long bytes = payloadBytes(event);
      buffered += bytes;
      if (kv.getKey().startsWith(appliedPrefix)) {
        isForwarded = config.forwardApplied();
      } else if (replicatedKeys.contains(kv.getKey())) {
        payload += bytes;
        headers += kv.getLease() == 0 ? 0 : LEASE_BYTES;
        largest = Math.max(largest, bytes);
      }
    }
    if (hasSnapshots) {
      if (isForwarded && payload + headers > maxRecordBytes && largest <= maxRecordBytes) {
        throw needsSnapshot(revision, maxRecordBytes, "one record can hold");
      }
      if (buffered > MAX_BUFFERED_BYTES) {
        throw needsSnapshot(revision, MAX_BUFFERED_BYTES, "a source buffers");
      }
    } else if (isForwarded && payload > EntryCodec.MAX_ENTRY_BYTES) {
      throw RsmException.fatal(
          ("revision %s of etcd member %s changes more than the %s bytes that an entry can hold."
                  + " Let a snapshot replace it with %s=snapshot and a record limit well above %s bytes,"
                  + " or leave its keys out with %s")
              .formatted(
                  revision.revision(),
                  config.endpoints(),
                  EntryCodec.MAX_ENTRY_BYTES,
                  EtcdConfig.ON_COMPACTION,
                  MIN_RECORD_BYTES,
                  EtcdConfig.EXCLUDE));
    }
  }

  /** Returns the error for a revision that needs a snapshot, which then cannot be taken. */
  public static RsmException withoutSnapshot(
      HistoryUnavailableException oversized, RsmException failure) {
    return new RsmException(
        ("%s. The snapshot is needed because %s. Records can hold up to %s bytes if you raise"
                + " producer.override.max.request.size, producer.override.buffer.memory and"
                + " topic.creation.default.max.message.bytes of the source connectors on both"
                + " sides, and max.message.bytes of their existing topics")
            .formatted(failure.getMessage(), oversized.reason(), EntryCodec.MAX_ENTRY_BYTES),
        false,
        failure);
  }

  private static long payloadBytes(Event event) {
    long bytes = 1L + CodedOutputStream.computeBytesSizeNoTag(event.getKv().getKey());
    return event.getType() == Event.EventType.DELETE
        ? bytes
        : bytes + CodedOutputStream.computeBytesSizeNoTag(event.getKv().getValue());
  }

  private static HistoryUnavailableException needsSnapshot(
      RevisionEvents revision, long limit, String of) {
    String reason =
        "revision %s changes more than the %s bytes that %s"
            .formatted(revision.revision(), limit, of);
    return new HistoryUnavailableException(reason, reason);
  }
}
