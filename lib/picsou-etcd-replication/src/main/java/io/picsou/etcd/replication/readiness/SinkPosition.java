package io.picsou.etcd.replication.readiness;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.codec.StoredNumber;
import io.picsou.etcd.replication.lease.LeaseKeys;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.LinkId;
import io.picsou.etcd.replication.records.PartialEntry;
import io.picsou.etcd.replication.records.RoleRecord;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.LogOwner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a sink's checkpoint means. It holds only a sequence number, so the source revision and the
 * completeness of the copy are derived from other keys of both clusters. Immutable.
 *
 * @param revision the source revision that the target holds, or 0 if that is unknown
 * @param state whether the target holds a state that its source has had; {@code NONE} without
 *     evidence
 * @param link the link whose entries the checkpoint counts
 */
public record SinkPosition(long sequence, long revision, PartialEntry.State state, LinkId link) {
  /**
   * What the source cluster has recorded about the log.
   *
   * @param marker the snapshot marker, with version 0 if it is absent, or null if it is unreadable
   * @param baseRevision that of the log's owner, or 0 if it is unknown
   */
  public record Source(KeyValue marker, long baseRevision) {
    public static final Source UNREADABLE = new Source(null, 0);

    /** Reads as much as the etcd user may. */
    public static Source read(EtcdCaller source, SinkKeys keys) throws InterruptedException {
      KeyValue marker = Requests.ifAllowed(() -> get(source, keys.snapshotMarker(), 0));
      if (marker == null || SnapshotMarker.isMarker(marker.getValue())) {
        return new Source(marker, 0);
      }
      LogOwner owner =
          Requests.ifAllowed(
              () -> LogOwner.of(get(source, keys.owner(), 0), get(source, keys.sourceName(), 0)));
      return new Source(marker, owner == null ? 0 : owner.baseRevision());
    }

    private SnapshotMarker snapshot() {
      return marker != null && SnapshotMarker.isMarker(marker.getValue())
          ? SnapshotMarker.parse(marker.getValue())
          : null;
    }
  }

  /** Reads the keys for {@link #of} at a revision of the target. */
  public static SinkPosition read(
      EtcdCaller target, long revision, SinkKeys keys, KeyValue checkpoint, Source source)
      throws InterruptedException {
    Map<ByteString, KeyValue> stored = new HashMap<>(Map.of(keys.checkpoint(), checkpoint));
    for (ByteString key :
        List.of(
            keys.state(),
            keys.partial(),
            keys.role(),
            keys.link(),
            keys.adopted(),
            shiftKey(keys))) {
      stored.put(key, get(target, key, revision));
    }
    return of(keys, stored, source);
  }

  private static KeyValue get(EtcdCaller etcd, ByteString key, long revision)
      throws InterruptedException {
    return etcd.get("reading " + KeyText.of(key), key, revision);
  }

  private static ByteString shiftKey(SinkKeys keys) {
    return LeaseKeys.of(keys.checkpoint(), keys.prefix()).fact(SourceFact.SHIFT);
  }

  /**
   * Interprets a checkpoint, without I/O.
   *
   * @param stored the target's keys of the log, including the checkpoint, at one revision
   * @throws IllegalArgumentException if one of them has an unknown form
   */
  public static SinkPosition of(SinkKeys keys, Map<ByteString, KeyValue> stored, Source source) {
    return new Evidence(keys, stored, source).position();
  }

  public boolean isIncomplete() {
    return state == PartialEntry.State.INCOMPLETE;
  }

  /** Returns a revision that the source has reached even if {@link #revision} is unknown, or 0. */
  public long lowestRevision() {
    return revision > 0 ? revision : SourceFact.revisionOf(sequence, null);
  }

  private record Evidence(SinkKeys keys, Map<ByteString, KeyValue> stored, Source source) {
    SinkPosition position() {
      KeyValue checkpoint = find(keys.checkpoint());
      long sequence = Long.parseLong(checkpoint.getValue().toStringUtf8());
      LinkId link = LinkId.ofCheckpoint(checkpoint, find(keys.role()), find(keys.link()));
      Long shift = sequence == 0 ? null : shift(sequence >= SourceFact.RENUMBERED, link);
      long revision = shift == null ? 0 : SourceFact.revisionOf(sequence, shift);
      return new SinkPosition(
          sequence, revision, state(sequence, revision), link.orNumberedBy(recordedShift()));
    }

    /**
     * Returns the sequence number minus the revision, or null if it is unknown. The standby's link
     * comes first: if either cluster was restored, the source's marker may belong to another
     * numbering.
     */
    private Long shift(boolean renumbered, LinkId link) {
      long linkBase = baseRevision(link);
      if (linkBase > 0 && !renumbered) {
        return -linkBase;
      }
      Long recorded = recordedShift();
      SnapshotMarker marker = source.snapshot();
      if (marker != null) {
        // Each renumbering raises the shift, so the lower one is outdated.
        return renumbered && recorded != null ? Math.max(marker.shift(), recorded) : marker.shift();
      }
      // A shift that is older than the checkpoint may be left over from another log.
      boolean isCurrent =
          recorded != null
              && find(shiftKey(keys)).getModRevision()
                  >= find(keys.checkpoint()).getCreateRevision();
      long base = link.isKnown() || renumbered || isCurrent ? 0 : baseRevisionWithoutLink();
      return base > 0 ? Long.valueOf(-base) : recorded;
    }

    /** Returns the source revision before a link's first entry, or 0 if it is unknown. */
    private long baseRevision(LinkId link) {
      KeyValue role = find(keys.role());
      if (!link.isKnown() || role.getVersion() == 0) {
        return link.baseRevision();
      }
      RoleRecord.Upstream upstream = RoleRecord.parse(role.getValue().toStringUtf8()).upstream();
      return upstream.link().equals(link.text()) ? upstream.baseRevision() : link.baseRevision();
    }

    /** Returns the same for connectors that were registered by hand. */
    private long baseRevisionWithoutLink() {
      // A target that was restored from a backup has adopted the keys up to the base revision.
      long adopted = StoredNumber.decodeOr(find(keys.adopted()).getValue(), 0);
      boolean neverHadSnapshot = source.marker() != null && source.marker().getVersion() == 0;
      return adopted == 0 && neverHadSnapshot ? Math.max(1, source.baseRevision()) : adopted;
    }

    private PartialEntry.State state(long sequence, long revision) {
      KeyValue state = find(keys.state());
      KeyValue steps = find(keys.partial());
      PartialEntry.Stored partial =
          steps.getVersion() == 0 ? PartialEntry.Stored.ABSENT : PartialEntry.of(steps, state);
      if (sequence == 0 || partial.isPartialAfter(sequence)) {
        return PartialEntry.State.INCOMPLETE;
      }
      if (hasPassedSnapshot(sequence, revision)) {
        return PartialEntry.State.COMPLETE;
      }
      // If an older sink has finished a partial entry, it has left the state in that record.
      PartialEntry.State recorded =
          partial.entry() == null
              ? PartialEntry.State.of(state.getValue())
              : partial.entry().state();
      boolean inSnapshot = source.marker() != null && source.marker().getVersion() > 0;
      return recorded == PartialEntry.State.NONE && inSnapshot
          ? PartialEntry.State.INCOMPLETE
          : recorded;
    }

    /**
     * Returns whether the sink has applied the end of the source's last snapshot. This is the only
     * evidence of a complete copy for sinks of older releases, which do not record their state.
     */
    private boolean hasPassedSnapshot(long sequence, long revision) {
      SnapshotMarker marker = source.snapshot();
      return marker != null
          && marker.isEnd()
          && marker.shift() == sequence - revision
          && revision >= source.marker().getModRevision();
    }

    private Long recordedShift() {
      return StoredNumber.decode(find(shiftKey(keys)).getValue());
    }

    private KeyValue find(ByteString key) {
      return stored.getOrDefault(key, KeyValue.getDefaultInstance());
    }
  }
}
