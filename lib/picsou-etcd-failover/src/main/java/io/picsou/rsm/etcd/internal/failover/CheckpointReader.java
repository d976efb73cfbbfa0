package io.picsou.rsm.etcd.internal.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.lease.LeaseKeys;
import io.picsou.rsm.etcd.internal.lease.SourceFact;
import io.picsou.rsm.etcd.internal.planner.Checkpoint;
import io.picsou.rsm.etcd.internal.planner.Checkpoint.Completeness;
import io.picsou.rsm.etcd.internal.planner.Checkpoint.SourceLog;
import io.picsou.rsm.etcd.internal.records.LinkId;
import io.picsou.rsm.etcd.internal.records.MirrorCheckpoint;
import io.picsou.rsm.etcd.internal.records.PartialEntry;
import io.picsou.rsm.etcd.internal.records.RoleRecord;
import io.picsou.rsm.etcd.internal.records.Scope;
import io.picsou.rsm.etcd.internal.records.SinkKeys;
import io.picsou.rsm.etcd.internal.records.SnapshotMarker;
import io.picsou.rsm.etcd.internal.request.Requests;
import io.picsou.rsm.etcd.internal.snapshot.RestoreGuard;
import io.picsou.rsm.etcd.keys.KeyText;
import io.picsou.rsm.etcd.keys.ReservedKeys;

/**
 * Converts the stored checkpoint of a mirror or sink into the planner's {@link Checkpoint}.
 *
 * <p>A mirror's checkpoint describes itself. A sink's holds only a sequence number, so the source
 * revision and the completeness of the copy are derived from other keys of both clusters.
 *
 * @param peer the other site, or null if it is unreachable
 * @param record the site's role record, or null if there is none
 * @param revision the revision of the site at which the checkpoint was read
 */
record CheckpointReader(Site site, Site peer, RoleRecord record, long revision) {

  Checkpoint read(KeyValue stored) throws InterruptedException {
    try {
      return stored.getKey().startsWith(ReservedKeys.MIRRORS) ? ofMirror(stored) : ofSink(stored);
    } catch (IllegalArgumentException e) {
      throw RsmException.fatal(
          "Cannot read the checkpoint %s in %s: %s"
              .formatted(KeyText.of(stored.getKey()), site.name(), e.getMessage()));
    }
  }

  private static Checkpoint ofMirror(KeyValue stored) {
    MirrorCheckpoint checkpoint = MirrorCheckpoint.parse(stored.getValue().toStringUtf8());
    return new Checkpoint(
        stored.getKey(),
        checkpoint.complete() && !checkpoint.partial()
            ? Completeness.COMPLETE
            : Completeness.INCOMPLETE,
        checkpoint.revision().revision(),
        checkpoint.revision().revision(),
        stored.getModRevision(),
        new Checkpoint.Origin(
            checkpoint.cluster(), checkpoint.from(), Scope.ofPrefix(checkpoint.prefix())),
        checkpoint.restored() ? SourceLog.RESTORED : SourceLog.UNREMARKABLE,
        LinkId.UNKNOWN);
  }

  private Checkpoint ofSink(KeyValue stored) throws InterruptedException {
    long sequence = Long.parseLong(stored.getValue().toStringUtf8());
    SinkKeys keys = site.sinkKeys(stored.getKey());
    KeyValue marker = readAtSource(keys.snapshotMarker());
    LinkId link = LinkId.ofCheckpoint(stored, get(keys.role()), get(keys.link()));
    long sourceRevision = sourceRevision(keys, sequence, link, marker);
    PartialEntry.Stored partial = PartialEntry.read(site.etcd(), keys, revision);
    Completeness completeness =
        sequence == 0 || partial.isPartialAfter(sequence)
            ? Completeness.INCOMPLETE
            : completeness(keys, partial.entry(), marker, sequence, sourceRevision);
    return new Checkpoint(
        stored.getKey(),
        completeness,
        sequence,
        sourceRevision,
        stored.getModRevision(),
        null,
        sourceLog(keys, marker, sequence),
        link.orNumberedBy(storedShift(keys)));
  }

  private SourceLog sourceLog(SinkKeys keys, KeyValue marker, long sequence)
      throws InterruptedException {
    if (marker == null) {
      return SourceLog.UNREMARKABLE;
    }
    if (marker.getValue().equals(RestoreGuard.RESTORED)) {
      return SourceLog.RESTORED;
    }
    if (SnapshotMarker.isMarker(marker.getValue())) {
      long shift = SnapshotMarker.parse(marker.getValue()).shift();
      if (shift > 0 && marker.getModRevision() + shift > sequence) {
        return SourceLog.RENUMBERED;
      }
    }
    boolean known = marker.getVersion() > 0 || sourceMayKnowLog(keys);
    return known ? SourceLog.UNREMARKABLE : SourceLog.ABSENT;
  }

  /** Returns false only if the source is readable and the log is not registered there. */
  private boolean sourceMayKnowLog(SinkKeys keys) throws InterruptedException {
    KeyValue name = readAtSource(keys.sourceName());
    return name == null || name.getVersion() > 0;
  }

  /**
   * Reads a key from the source. The result has version 0 if the key does not exist, and is null if
   * the source is unreachable or denies access.
   */
  private KeyValue readAtSource(ByteString key) throws InterruptedException {
    return peer == null
        ? null
        : Requests.ifAllowed(() -> peer.etcd().get("reading " + KeyText.of(key), key, 0));
  }

  /**
   * Converts a sequence number into a source revision, or returns 0 if that is not possible. The
   * standby's own records come first: if either cluster was restored, the source's marker may
   * belong to another numbering.
   */
  private long sourceRevision(SinkKeys keys, long sequence, LinkId link, KeyValue marker)
      throws InterruptedException {
    if (sequence == 0) {
      return 0;
    }
    boolean renumbered = sequence >= SourceFact.RENUMBERED;
    long linkBase = baseRevision(link);
    if (linkBase > 0 && !renumbered) {
      return sequence + linkBase;
    }
    Long recorded = storedShift(keys);
    if (marker != null && SnapshotMarker.isMarker(marker.getValue())) {
      long shift = SnapshotMarker.parse(marker.getValue()).shift();
      // Each renumbering raises the shift, so the lower one is outdated.
      return SourceFact.revisionOf(
          sequence, renumbered && recorded != null ? Math.max(shift, recorded) : shift);
    }
    long base = link.isKnown() || renumbered ? 0 : assumedBaseRevision(keys, marker);
    if (base > 0) {
      return sequence + base;
    }
    return recorded == null ? 0 : SourceFact.revisionOf(sequence, recorded);
  }

  /** Returns the source revision before a link's first entry, or 0 if it is unknown. */
  private long baseRevision(LinkId link) {
    return record != null && link.isKnown() && record.upstream().link().equals(link.text())
        ? record.upstream().baseRevision()
        : link.baseRevision();
  }

  /** Returns the same for connectors that were registered by hand. */
  private long assumedBaseRevision(SinkKeys keys, KeyValue marker) throws InterruptedException {
    // A target that was restored from a backup has adopted the keys up to the base revision.
    long adopted = SinkKeys.parseRevision(value(keys.adopted()));
    boolean neverHadSnapshot = marker != null && marker.getVersion() == 0;
    return adopted == 0 && neverHadSnapshot ? 1 : adopted;
  }

  /** If an older sink has finished a partial entry, it has left the state in that record. */
  private Completeness completeness(
      SinkKeys keys, PartialEntry finished, KeyValue marker, long sequence, long sourceRevision)
      throws InterruptedException {
    ByteString state = finished == null ? value(keys.state()) : finished.state().value();
    if (state.equals(SinkKeys.COMPLETE) || hasPassedSnapshot(marker, sequence, sourceRevision)) {
      return Completeness.COMPLETE;
    }
    boolean inSnapshot = marker != null && marker.getVersion() > 0;
    return state.isEmpty() && !inSnapshot ? Completeness.UNKNOWN : Completeness.INCOMPLETE;
  }

  /**
   * Returns whether the sink has applied the end of the source's last snapshot. This is the only
   * evidence of a complete copy for sinks of older releases, which do not record their state.
   */
  private static boolean hasPassedSnapshot(KeyValue marker, long sequence, long sourceRevision) {
    return marker != null
        && SnapshotMarker.isMarker(marker.getValue())
        && SnapshotMarker.parse(marker.getValue()).isEnd()
        && SnapshotMarker.parse(marker.getValue()).shift() == sequence - sourceRevision
        && sourceRevision >= marker.getModRevision();
  }

  private Long storedShift(SinkKeys keys) throws InterruptedException {
    return SourceFact.decode(
        value(LeaseKeys.of(keys.checkpoint(), keys.prefix()).fact(SourceFact.SHIFT)));
  }

  private ByteString value(ByteString key) throws InterruptedException {
    return get(key).getValue();
  }

  private KeyValue get(ByteString key) throws InterruptedException {
    return site.etcd().get("reading " + KeyText.of(key), key, revision);
  }
}
