package io.picsou.etcd.replication.read;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.watch.WatchErrors;
import io.picsou.etcd.replication.apply.BackupAdoption;
import io.picsou.etcd.replication.conflict.Echo;
import io.picsou.etcd.replication.history.OffsetDigest;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.lease.KeyLease;
import io.picsou.etcd.replication.lease.LeaseHeaders;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns each revision into one entry, and verifies that no revision is missing. The sequence number
 * is the revision plus a <em>shift</em>. The shift initially follows from {@code
 * etcd.base.revision}, and changes only at the start of a snapshot. The result is deterministic, so
 * all replicas produce the same entries. Not thread-safe.
 *
 * <p>Revisions are contiguous only over the whole key space, so a reader watches all keys. A
 * revision that changes no selected key becomes an entry without operations. A snapshot after a gap
 * derives its shift from the clock, so that the new numbers, which have 16 digits, exceed all
 * earlier ones.
 */
public final class RevisionSequencer {
  private static final List<Header> START = List.of(new Header(Entry.START, null));

  private final String rsmId;

  /**
   * Whether the changes that sinks have applied to this cluster are sent back as an {@link Echo}.
   */
  private final boolean sendsEchoes;

  private final EtcdConfig config;
  private final KeyIntervals replicatedKeys;
  private final ByteString appliedPrefix;
  private final long base;
  private final RaftPosition storedRaftPosition;

  private long shift;
  private LastRevision last;
  private long lastSequence;

  /** Whether only the start of a snapshot may come next. */
  private boolean afterGap;

  /**
   * Starts after an offset.
   *
   * @param rsmId the name of the log, or null if it has none
   */
  public RevisionSequencer(EtcdConfig config, String rsmId, EtcdOffset after) {
    this.rsmId = rsmId;
    this.sendsEchoes = rsmId != null && config.snapshotsEnabled();
    this.config = config;
    this.replicatedKeys = config.replicatedKeys();
    this.appliedPrefix = ByteString.copyFromUtf8(config.appliedPrefix());
    this.base = config.baseRevision();
    this.shift = after.shift() == null ? -base : after.shift();
    this.lastSequence = after.sequence();
    OffsetDigest stored = OffsetDigest.parse(after.digest(), lastSequence - shift);
    this.last = LastRevision.stored(lastSequence - shift, stored.digest());
    this.storedRaftPosition = stored.raft();
  }

  /** Returns the position in the offset that this sequencer has started from, or null. */
  RaftPosition storedRaftPosition() {
    return storedRaftPosition;
  }

  /** The revision that was read last. */
  public LastRevision last() {
    return last;
  }

  /** Returns the difference between a sequence number and its revision. */
  public long shift() {
    return shift;
  }

  /** The sequence of the last entry. */
  public long lastSequence() {
    return lastSequence;
  }

  /** Returns the offset from which a reader resumes after the last entry. */
  public EtcdOffset offset(String clusterId) {
    return offset(clusterId, null);
  }

  /** Like {@link #offset(String)}, with a position of the Raft log unless that is null. */
  EtcdOffset offset(String clusterId, RaftPosition raft) {
    String digest = new OffsetDigest(last.toString(), raft).format(last.revision());
    return new EtcdOffset(lastSequence, shift == -base ? null : shift, clusterId, digest);
  }

  /**
   * Skips to the revision at which a snapshot starts. {@link #lastSequence} is unchanged until that
   * revision is read.
   */
  public void skipTo(long revision) {
    last = LastRevision.stored(revision - 1, null);
    afterGap = true;
  }

  /**
   * Returns the entry for the next revision, and advances to it.
   *
   * @throws RsmException if the revision is not the next one, or is too large for an entry
   */
  public Entry next(RevisionEvents revision) {
    return next(revision, null);
  }

  /**
   * Like {@link #next(RevisionEvents)}, for a log that may replicate leases.
   *
   * @param metadataHeaders additional headers of the entry, or null if the log does not replicate
   *     leases
   */
  public Entry next(RevisionEvents revision, List<Header> metadataHeaders) {
    checkNext(revision);
    if (afterGap) {
      throw otherHistory(revision.revision());
    }
    List<Operation> operations = new ArrayList<>(revision.events().size());
    List<KeyLease> leases = new ArrayList<>(revision.events().size());
    Operation reservedWrite = null;
    for (Event event : revision.events()) {
      Operation operation = operation(event);
      if (operation.key().startsWith(appliedPrefix)) {
        if (reservedWrite == null) {
          reservedWrite = operation;
        }
      } else if (replicatedKeys.contains(operation.key())) {
        operations.add(operation);
        leases.add(KeyLease.of(event.getKv()));
      }
    }
    if (reservedWrite != null
        && !operations.isEmpty()
        && !config.forwardApplied()
        && !config.isTwoWay()) {
      throw RsmException.fatal(
          ("A sink has written to %s in revision %s of etcd %s, and this source cannot tell whether"
                  + " to replicate that. In a chain of clusters, or after a promotion, set %s=true. For"
                  + " two-way replication, set it to false at both sides")
              .formatted(
                  KeyText.of(operations.get(0).key()),
                  revision.revision(),
                  config.endpoints(),
                  EtcdConfig.FORWARD_APPLIED));
    }
    if (reservedWrite == null || config.forwardApplied()) {
      List<Header> headers =
          metadataHeaders == null
              ? List.of()
              : concat(metadataHeaders, LeaseHeaders.leases(leases));
      return advance(revision, headers, new EtcdRevision(operations).encode());
    }
    // A connector wrote this revision. Replicating its changes could make them loop forever.
    String author = Echo.author(reservedWrite, appliedPrefix);
    List<Operation> echo = sendsEchoes ? Echo.select(rsmId, author, operations) : List.of();
    if (echo.isEmpty()) {
      return advance(
          revision,
          metadataHeaders == null ? List.of() : metadataHeaders,
          new EtcdRevision(List.of()).encode());
    }
    return advance(
        revision, Echo.headers(author, echo), Echo.wrap(reservedWrite.key(), echo).encode());
  }

  /**
   * Returns the entry for the next revision, which wrote a snapshot marker, and advances to it.
   *
   * @param chunk the marker's chunk, or null at the end of a snapshot
   * @throws HistoryUnavailableException if the marker's numbering does not continue the log
   */
  public Entry next(
      RevisionEvents revision, SnapshotMarker marker, SnapshotChunk chunk, boolean withLeases) {
    checkNext(revision);
    boolean follows =
        marker.isFirst()
            ? revision.revision() + marker.shift() > lastSequence
            : marker.shift() == shift && !afterGap;
    if (!follows) {
      throw otherHistory(revision.revision());
    }
    afterGap = false;
    shift = marker.shift();
    byte[] payload = chunk == null ? new EtcdRevision(List.of()).encode() : chunk.encode();
    List<Header> headers = new ArrayList<>(marker.isFirst() ? START : List.of());
    if (withLeases && chunk != null) {
      headers.add(LeaseHeaders.revision(revision.revision()));
      headers.addAll(LeaseHeaders.leases(chunk.items().stream().map(KeyLease::of).toList()));
    }
    return advance(revision, List.copyOf(headers), payload);
  }

  private static List<Header> concat(List<Header> first, List<Header> second) {
    return first.isEmpty() ? second : Stream.concat(first.stream(), second.stream()).toList();
  }

  private HistoryUnavailableException otherHistory(long revision) {
    return new HistoryUnavailableException(
        "revision " + revision + " does not continue the log",
        "etcd member %s has another history at revision %s than what was read up to entry %s: its"
                .formatted(config.endpoints(), revision, lastSequence)
            + " cluster was restored from a backup."
            + WatchErrors.RESUME_ADVICE);
  }

  private void checkNext(RevisionEvents revision) {
    long expected = last.revision() + 1;
    if (revision.revision() != expected) {
      throw RsmException.fatal(
          "etcd member %s went from revision %s to %s: revisions are missing in between; compare"
                  .formatted(config.endpoints(), expected - 1, revision.revision())
              + " the member with its cluster (etcdctl endpoint hashkv) before you resume");
    }
  }

  private Entry advance(RevisionEvents revision, List<Header> headers, byte[] payload) {
    long sequence = revision.revision() + shift;
    boolean followsBase = sequence == 1 && base > 1;
    Entry entry =
        new Entry(
            sequence,
            null,
            payload,
            followsBase ? concat(headers, BackupAdoption.headers(base)) : headers);
    long bytes = EntryCodec.encodedBytes(entry);
    if (bytes > EntryCodec.MAX_ENTRY_BYTES) {
      throw RsmException.fatal(
          "revision %s of etcd member %s makes an entry of %s bytes, the limit is %s"
                  .formatted(
                      revision.revision(), config.endpoints(), bytes, EntryCodec.MAX_ENTRY_BYTES)
              + "; leave its keys out by "
              + EtcdConfig.EXCLUDE);
    }
    last = LastRevision.of(revision);
    lastSequence = entry.sequence();
    return entry;
  }

  private static Operation operation(Event event) {
    ByteString key = event.getKv().getKey();
    return event.getType() == Event.EventType.DELETE
        ? Operation.delete(key)
        : Operation.put(key, event.getKv().getValue());
  }
}
