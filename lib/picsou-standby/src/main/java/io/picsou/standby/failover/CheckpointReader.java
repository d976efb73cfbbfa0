package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.readiness.SinkPosition;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.MirrorCheckpoint;
import io.picsou.etcd.replication.records.Scope;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.RestoreGuard;
import io.picsou.etcd.replication.timeline.AppliedHistory;
import io.picsou.rsm.RsmException;
import io.picsou.standby.planner.Checkpoint;
import io.picsou.standby.planner.Checkpoint.Completeness;
import io.picsou.standby.planner.Checkpoint.SourceLog;

/**
 * Converts the stored checkpoint of a mirror or sink into the planner's {@link Checkpoint}.
 *
 * <p>A mirror's checkpoint describes itself. {@link SinkPosition} interprets a sink's.
 *
 * @param peer the other site, or null if it is unreachable
 * @param revision the revision of the site at which the checkpoint was read
 */
record CheckpointReader(Site site, Site peer, long revision) {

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
    SinkKeys keys = site.sinkKeys(stored.getKey());
    AppliedHistory history =
        AppliedHistory.read(site.etcd(), keys, stored.getModRevision(), revision);
    boolean diverged = history != null && history.diverged();
    // The marker of another history says nothing about this copy.
    SinkPosition.Source source =
        peer == null || diverged
            ? SinkPosition.Source.UNREADABLE
            : SinkPosition.Source.read(peer.etcd(), keys);
    SinkPosition position = SinkPosition.read(site.etcd(), revision, keys, stored, source);
    Completeness completeness =
        switch (position.state()) {
          case COMPLETE -> Completeness.COMPLETE;
          case INCOMPLETE -> Completeness.INCOMPLETE;
          case NONE -> Completeness.UNKNOWN;
        };
    return new Checkpoint(
        stored.getKey(),
        completeness,
        position.sequence(),
        position.revision(),
        stored.getModRevision(),
        null,
        diverged ? SourceLog.DIVERGED : sourceLog(keys, source.marker(), position.sequence()),
        position.link());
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
}
