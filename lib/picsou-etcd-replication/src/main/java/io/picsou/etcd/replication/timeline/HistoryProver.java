package io.picsou.etcd.replication.timeline;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Header;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Adds the proof of their history to one replica's entries.
 *
 * <p>The digest is carried from entry to entry only within one connection. After a start, a gap or
 * a new connection, it is computed from the cluster again, which may have gone back in time
 * meanwhile.
 *
 * <p>One thread calls {@link #prepare} and {@link #stamp} for each revision. Any thread may call
 * {@link #position} and {@link #close}.
 *
 * <p>If the revisions since the last anchor are compacted, the replica needs a snapshot. With
 * {@code etcd.on.compaction=fail}, it begins a new digest instead, which the sink accepts
 * unchecked.
 */
public final class HistoryProver implements AutoCloseable {
  private static final Duration REPLAY_SLICE = Duration.ofMillis(500);

  /**
   * How far a replica has read.
   *
   * @param timeline that of the last anchor, or null while entries carry no proof
   * @param lastWrite the last revision that has written more than anchors
   */
  record Position(
      long connection, long shift, long revision, Timeline timeline, int digest, long lastWrite) {}

  private final TimelineStore store;
  private final ByteString anchorKey;

  private final boolean hasSnapshots;
  private final LongSupplier connection;
  private final Supplier<RevisionWatch> watches;

  private volatile Position position;
  private volatile DigestReplay replay;

  /** The position whose digest the replay computes. */
  private Position replayed;

  /** The position of the prepared revision, still with the digest before it. */
  private Position prepared;

  /** What the prepared revision has written to the key of the anchor, or null. */
  private KeyValue preparedAnchor;

  /** What the prepared revision's entry says about the timelines, or null. */
  private Lineage lineage;

  /** Whether the cluster is known to have no anchor of this log at the {@link #position}. */
  private boolean hasNoAnchor;

  /**
   * Creates a prover without contacting etcd.
   *
   * @param hasSnapshots whether a snapshot can follow if the digest cannot be computed
   * @param connection returns a number that changes whenever the reader's watch has failed
   * @param watches opens another watch of all keys
   */
  public HistoryProver(
      TimelineStore store,
      boolean hasSnapshots,
      LongSupplier connection,
      Supplier<RevisionWatch> watches) {
    this.store = store;
    this.anchorKey = store.keys().timeline();

    this.hasSnapshots = hasSnapshots;
    this.connection = connection;
    this.watches = watches;
  }

  /** Returns null unless a revision was read through the present connection. */
  Position position() {
    Position last = position;
    return last != null && last.connection() == connection.getAsLong() ? last : null;
  }

  /**
   * Reads what {@link #stamp} needs. After a retriable exception, repeat the call.
   *
   * @param shift the entry's sequence number minus the revision
   * @throws HistoryUnavailableException if the revisions since the last anchor are gone
   */
  public void prepare(RevisionEvents revision, long shift, boolean startsSnapshot)
      throws InterruptedException {
    long number = revision.revision();
    KeyValue written = anchorIn(revision);
    Anchor anchor = written == null ? null : store.anchorFor(shift, written);
    boolean isOrigin = anchor != null && anchor.timeline().last() == number;
    Position before = position();
    if (before == null || before.revision() != number - 1 || before.shift() != shift) {
      before = new Position(connection.getAsLong(), shift, number - 1, null, 0, number - 1);
      hasNoAnchor = false;
      if (!isOrigin) {
        before = recompute(before);
        position = before;
      }
    }
    Timeline timeline = before.timeline();
    if (isOrigin || (written != null && timeline != null)) {
      timeline = anchor == null ? null : anchor.timeline();
    }
    lineage = null;
    if (timeline != null && startsSnapshot) {
      lineage = store.readLineage(timeline, number);
    } else if (timeline != null && written != null) {
      lineage = new Lineage(number, List.of(timeline));
    }
    long lastWrite =
        store
                .keys()
                .writesOnlyTimelines(
                    Lists.transform(revision.events(), each -> each.getKv().getKey()))
            ? before.lastWrite()
            : number;
    preparedAnchor = written;
    prepared =
        new Position(before.connection(), shift, number, timeline, before.digest(), lastWrite);
  }

  private KeyValue anchorIn(RevisionEvents revision) {
    for (Event event : revision.events()) {
      if (event.getKv().getKey().equals(anchorKey)) {
        return event.getKv();
      }
    }
    return null;
  }

  /** Returns the position with its timeline and digest, if it has any. */
  private Position recompute(Position at) throws InterruptedException {
    try {
      if (!at.equals(replayed)) {
        endReplay();
        KeyValue anchor = store.readAnchor(at.revision());
        hasNoAnchor = anchor.getVersion() == 0;
        if (store.anchorFor(at.shift(), anchor) == null) {
          return at;
        }
        replay =
            new DigestReplay(
                watches.get(), store.keys(), store.replicated(), anchor, at.revision());
        replayed = at;
      }
      Position found =
          new Position(
              at.connection(),
              at.shift(),
              at.revision(),
              replay.timeline(),
              replay.finish(REPLAY_SLICE),
              at.lastWrite());
      endReplay();
      return found;
    } catch (HistoryUnavailableException e) {
      endReplay();
      if (hasSnapshots) {
        throw e;
      }
      return at;
    }
  }

  private void endReplay() {
    close();
    replay = null;
    replayed = null;
  }

  /** Returns the entry of the prepared revision with its proof, and advances to it. */
  public Entry stamp(Entry entry) {
    Timeline timeline = prepared.timeline();
    boolean isUnanchored = hasNoAnchor && preparedAnchor == null;
    if (preparedAnchor != null) {
      hasNoAnchor = preparedAnchor.getVersion() == 0;
    }
    if (timeline == null) {
      position = prepared;
      return isUnanchored
          ? withHeaders(entry, List.of(HistoryDigest.header(HistoryDigest.NO_ANCHOR)))
          : entry;
    }
    List<Header> headers = new ArrayList<>();
    int digest = timeline.digest();
    if (timeline.last() != prepared.revision()) {
      headers.add(HistoryDigest.header(prepared.digest()));
      digest = HistoryDigest.after(prepared.digest(), entry);
    }
    if (lineage != null) {
      headers.add(new Header(Lineage.HEADER, lineage.value().toByteArray()));
    }
    position =
        new Position(
            prepared.connection(),
            prepared.shift(),
            prepared.revision(),
            timeline,
            digest,
            prepared.lastWrite());
    return withHeaders(entry, headers);
  }

  private static Entry withHeaders(Entry entry, List<Header> added) {
    List<Header> headers = new ArrayList<>(entry.headers());
    headers.addAll(added);
    return new Entry(entry.sequence(), entry.key(), entry.payload(), headers);
  }

  @Override
  public void close() {
    DigestReplay open = replay;
    if (open != null) {
      open.close();
    }
  }
}
