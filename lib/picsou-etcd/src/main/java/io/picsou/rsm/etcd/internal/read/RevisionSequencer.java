package io.picsou.rsm.etcd.internal.read;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.entry.Header;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdPlace;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.internal.apply.BackupAdoption;
import io.picsou.rsm.etcd.internal.conflict.Echo;
import io.picsou.rsm.etcd.internal.lease.KeyLease;
import io.picsou.rsm.etcd.internal.lease.LeaseHeaders;
import io.picsou.rsm.etcd.internal.watch.WatchErrors;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Turns revisions into entries, one each, and makes sure that none is missing. Not thread-safe. */
public final class RevisionSequencer {
  private static final List<Header> START = List.of(new Header(Entry.START, null));

  private final String rsmId;

  /** Whether other logs' appliers get an {@link Echo}. */
  private final boolean sendsBack;

  private final EtcdConfig config;
  private final KeyIntervals carried;
  private final ByteString appliedPrefix;
  private final long base;

  private long shift;
  private LastRevision last;
  private long lastSequence;

  /** Whether only the start of a snapshot may come next. */
  private boolean behindGap;

  /**
   * @param rsmId the name of the log; null if it has none
   */
  public RevisionSequencer(EtcdConfig config, String rsmId, EtcdPlace after) {
    this.rsmId = rsmId;
    this.sendsBack = rsmId != null && config.snapshotsEnabled();
    this.config = config;
    this.carried = config.replicatedKeys();
    this.appliedPrefix = ByteString.copyFromUtf8(config.appliedPrefix());
    this.base = config.baseRevision();
    this.shift = after.shift() == null ? -base : after.shift();
    this.lastSequence = after.sequence();
    this.last = LastRevision.stored(lastSequence - shift, after.digest());
  }

  /** The revision that was read last. */
  public LastRevision last() {
    return last;
  }

  /** What to add to a revision to get its sequence. */
  public long shift() {
    return shift;
  }

  /** The sequence of the last entry. */
  public long lastSequence() {
    return lastSequence;
  }

  /** Where a source that has read the last entry goes on. */
  public EtcdPlace place(String clusterId) {
    return new EtcdPlace(lastSequence, shift == -base ? null : shift, clusterId, last.toString());
  }

  /**
   * Goes on at a revision where a snapshot starts, with a gap before it. Until its entry is read,
   * {@link #lastSequence} stays.
   */
  public void skipTo(long revision) {
    last = LastRevision.stored(revision - 1, null);
    behindGap = true;
  }

  /**
   * The entry of the next revision, which becomes the last one.
   *
   * @throws RsmException if it is another revision, or too large for an entry
   */
  public Entry next(RevisionEvents revision) {
    return next(revision, null);
  }

  /**
   * As the other {@code next}.
   *
   * @param notes headers that the entry gets; null if the log does not replicate leases
   */
  public Entry next(RevisionEvents revision, List<Header> notes) {
    checkNext(revision);
    if (behindGap) {
      throw otherHistory(revision.revision());
    }
    List<Operation> operations = new ArrayList<>(revision.events().size());
    List<KeyLease> leases = new ArrayList<>(revision.events().size());
    Operation mark = null;
    for (Event event : revision.events()) {
      Operation operation = operation(event);
      if (operation.key().startsWith(appliedPrefix)) {
        mark = mark == null ? operation : mark;
      } else if (carried.contains(operation.key())) {
        operations.add(operation);
        leases.add(KeyLease.of(event.getKv()));
      }
    }
    if (mark == null || config.forwardApplied()) {
      List<Header> headers = notes == null ? List.of() : concat(notes, LeaseHeaders.leases(leases));
      return take(revision, headers, new EtcdRevision(operations).encode());
    }
    String author = Echo.author(mark, appliedPrefix);
    List<Operation> echo = sendsBack ? Echo.of(rsmId, author, operations) : List.of();
    return echo.isEmpty()
        ? take(revision, notes == null ? List.of() : notes, new EtcdRevision(List.of()).encode())
        : take(revision, Echo.headers(author, echo), Echo.wrap(mark.key(), echo).encode());
  }

  /**
   * The entry of the next revision, which is that of a marker.
   *
   * @param part null if the marker has none
   * @throws LostPlaceException if the marker belongs to another numbering than what was read
   */
  public Entry next(RevisionEvents revision, Marker marker, SnapshotPart part) {
    return next(revision, marker, part, false);
  }

  /** As the other {@code next} for a marker, in a log that may replicate leases. */
  public Entry next(RevisionEvents revision, Marker marker, SnapshotPart part, boolean withLeases) {
    checkNext(revision);
    boolean follows =
        marker.isFirst()
            ? revision.revision() + marker.shift() > lastSequence
            : marker.shift() == shift && !behindGap;
    if (!follows) {
      throw otherHistory(revision.revision());
    }
    behindGap = false;
    shift = marker.shift();
    byte[] payload = part == null ? new EtcdRevision(List.of()).encode() : part.encode();
    List<Header> headers = new ArrayList<>(marker.isFirst() ? START : List.of());
    if (withLeases && part != null) {
      headers.add(LeaseHeaders.revision(revision.revision()));
      headers.addAll(LeaseHeaders.leases(part.items().stream().map(KeyLease::of).toList()));
    }
    return take(revision, List.copyOf(headers), payload);
  }

  private static List<Header> concat(List<Header> first, List<Header> second) {
    return first.isEmpty() ? second : Stream.concat(first.stream(), second.stream()).toList();
  }

  private LostPlaceException otherHistory(long revision) {
    return new LostPlaceException(
        "revision " + revision + " does not continue the log",
        "etcd member %s has another history at revision %d than what was read up to entry %d: its"
                .formatted(config.endpoints(), revision, lastSequence)
            + " cluster was restored from a backup."
            + WatchErrors.GO_ON);
  }

  private void checkNext(RevisionEvents revision) {
    long cursor = last.revision() + 1;
    if (revision.revision() != cursor) {
      throw RsmException.fatal(
          "etcd member %s went from revision %d to %d: revisions are missing in between; compare"
                  .formatted(config.endpoints(), cursor - 1, revision.revision())
              + " the member with its cluster (etcdctl endpoint hashkv) before you resume");
    }
  }

  private Entry take(RevisionEvents revision, List<Header> headers, byte[] payload) {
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
          "revision %d of etcd member %s makes an entry of %d bytes, the limit is %d"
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
