package io.picsou.rsm.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.ClusterWatch;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.EtcdRequests;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.keys.KeyIntervals;
import io.picsou.rsm.etcd.keys.ReservedKeys;
import io.picsou.rsm.etcd.snapshot.Marker;
import io.picsou.rsm.etcd.snapshot.Rounds;
import io.picsou.rsm.etcd.snapshot.SnapshotPart;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in one log's snapshots, at the reader's member: reads parts, and writes markers. Every
 * call waits for a short while only. If it then throws a retriable exception, the same call goes on
 * later. One thread uses it; {@link #close} may come from any thread.
 */
public final class SnapshotCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCoordinator.class);

  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** How large a part may be. One key always fits. */
  private static final int PART_BYTES = 256 << 10;

  /** How long healthy sources get to begin a snapshot that a lost one has asked for. */
  private static final long ANSWER_MICROS = 3_000_000;

  /** Instead of a revision: the latest marker is still to be read. */
  private static final long UNREAD = -1;

  private final String rsmId;
  private final String carried;
  private final SnapshotMarkerStore marks;
  private final EtcdRequests requests;
  private final SnapshotChunkReader parts;
  private final Rounds rounds;
  private final long intervalMicros;

  /** The marker to write behind the one of a revision; null if there is nothing to write. */
  private Marker next;

  private long nextBehind;

  /** When a marker was passed last. */
  private long passedMicros;

  private final LogRegistration name;

  /** A user wants a snapshot to begin. */
  private boolean asked;

  /** When this replica asked others for a snapshot; 0 if it has not. */
  private long askedMicros;

  /** Whether a marker for other keys was met. */
  private boolean metOthers;

  /**
   * @param resumes whether entries were read before this reader
   */
  public SnapshotCoordinator(EtcdConfig config, String rsmId, boolean resumes) {
    List<ByteString> reserved = ReservedKeys.of(config.appliedPrefix()).prefixes();
    KeyIntervals keys = config.replicatedKeys().without(reserved);
    this.rsmId = rsmId;
    this.carried = keys.digest();
    this.requests = new EtcdRequests(config, PATIENCE);
    this.marks = new SnapshotMarkerStore(config, requests, rsmId);
    this.name = new LogRegistration(marks, rsmId, config.leases(), resumes);
    this.parts = new SnapshotChunkReader(requests, rsmId, keys);
    this.rounds = new Rounds(carried, PART_BYTES);
    this.intervalMicros = config.getDuration(EtcdConfig.SNAPSHOT_INTERVAL).toNanos() / 1_000;
  }

  /** The time since 1970. */
  private static long micros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /**
   * The marker of this log in a revision; null if there is none.
   *
   * @throws LostPlaceException if it is from before the settings were changed, or the log has ended
   *     there
   * @throws RsmException if another replica has other settings
   */
  public Marker in(RevisionEvents revision) {
    if (marks.isEndedIn(revision)) {
      // The target may have changed since, and what it got back from there is not sent once more.
      String why = "the keys of log " + rsmId + " were deleted in revision " + revision.revision();
      throw new LostPlaceException(why, why);
    }
    ByteString written = marks.writtenIn(revision);
    if (written != null && !Marker.isMarker(written)) {
      // A user has deleted the marker, or wants a new one in its place.
      asked = true;
      next = null;
      nextBehind = revision.revision();
      return null;
    }
    Marker marker = written == null ? null : marks.parse(written);
    if (marker != null && !marker.keys().equals(carried)) {
      throw otherKeys();
    }
    return marker;
  }

  /** After a snapshot of its own it should meet no more of them. */
  private RsmException otherKeys() {
    String why =
        ("another replica of log %s selects different keys: give all of them the same %s, %s"
                + " and %s")
            .formatted(rsmId, EtcdConfig.INCLUDE, EtcdConfig.EXCLUDE, EtcdConfig.APPLIED_PREFIX);
    if (metOthers) {
      return RsmException.fatal(why);
    }
    metOthers = true;
    return new LostPlaceException("a snapshot has begun for other keys than now", why);
  }

  /** As {@link SnapshotChunkReader#part}. */
  public SnapshotPart part(long revision, Marker marker, boolean withLeases)
      throws InterruptedException {
    return parts.part(revision, marker, withLeases);
  }

  /** The entry of a marker was read, so the next marker may be written. */
  public void passed(long revision, Marker marker, SnapshotPart part) {
    next = part == null ? null : marker.next(revision, part);
    parts.passed(marker, part);
    nextBehind = revision;
    passedMicros = micros();
    asked = false;
    marks.passed();
    askedMicros = 0;
  }

  /**
   * Goes on with a snapshot that stands still, perhaps because this replica was stopped.
   *
   * @param last the last revision that was read
   * @param shift what was added to it to get its sequence
   * @return false if the member has not answered
   * @throws LostPlaceException if the log has been counted anew since an earlier revision
   */
  public boolean resume(long last, long shift) throws InterruptedException {
    SnapshotMarkerStore.Seen seen = look();
    if (seen == null) {
      return false;
    }
    name.saw(seen);
    if (avoidsHistory(last, seen)) {
      String behind = seen.revision() - last + " revisions are still to be read";
      throw new LostPlaceException(behind, "log " + rsmId + ": " + behind);
    }
    Rounds.Found found = seen.marker();
    boolean isRead = seen.markerRevision() <= last;
    if (found != null && isRead && found.marker().keys().equals(carried)) {
      if (found.marker().shift() != shift) {
        // A version without snapshots has read the marker.
        throw new LostPlaceException(
            "a snapshot began before revision " + last + ", and entries have other numbers since",
            "log " + rsmId + " has another numbering at revision " + last);
      }
      next = found.marker().isEnd() ? null : found.marker().again(found.revision());
    }
    asked = found == null && isRead && seen.markerRevision() > 0;
    nextBehind = isRead ? seen.markerRevision() : UNREAD;
    passedMicros = micros();
    return true;
  }

  /** Whether a snapshot is better than the history, and can be had. */
  private boolean avoidsHistory(long last, SnapshotMarkerStore.Seen seen)
      throws InterruptedException {
    boolean isFar = seen.revision() - last > ClusterWatch.LONG_WAY && seen.sink() == null;
    boolean hasBegun = seen.marker() != null && seen.markerRevision() > last;
    return isFar && (hasBegun || hasAsked(seen));
  }

  /** Whether the member's cluster was this log's source before. */
  public boolean knowsCluster() throws InterruptedException {
    SnapshotMarkerStore.Seen seen = look();
    return seen != null && seen.known();
  }

  /** The key with the log's name. */
  public LogRegistration name() {
    return name;
  }

  /** As {@link SnapshotMarkerStore#isControl}. */
  public boolean isControl(RevisionEvents revision) {
    return marks.isControl(revision);
  }

  /** Makes sure that a snapshot begins after a revision. False if that has to be tried again. */
  public boolean requestAfter(long revision) throws InterruptedException {
    SnapshotMarkerStore.Seen seen = marks.read();
    Rounds.Found found = seen.marker();
    if (found == null ? seen.markerRevision() >= revision : found.start() > revision) {
      return true;
    }
    marks.ask(seen.markerRevision());
    return marks.isRefused();
  }

  /** Reads the marks; null if the member does not answer. */
  private SnapshotMarkerStore.Seen look() throws InterruptedException {
    try {
      return marks.read();
    } catch (RsmException e) {
      if (e.retriable()) {
        return null;
      }
      throw e;
    }
  }

  /** Writes the next marker, unless another replica has done so. */
  public void goOn(long shift) throws InterruptedException {
    long now = micros();
    boolean isDue = intervalMicros > 0 && now - passedMicros >= intervalMicros;
    if (next == null && (asked || isDue)) {
      SnapshotMarkerStore.Seen seen = look();
      if (seen != null) {
        if (isDue) {
          marks.refuseSinks(seen);
        }
        next = isDue || mayBegin(seen) ? Marker.first(shift, PART_BYTES, carried) : null;
        nextBehind = seen.markerRevision() == 0 ? 0 : nextBehind; // somebody may have deleted it
        passedMicros = now;
        asked = false;
      }
    }
    if (next != null && marks.write(next.value(), nextBehind)) {
      next = null;
    }
  }

  /** A log does not stop because a user has asked for a snapshot that it cannot have. */
  private boolean mayBegin(SnapshotMarkerStore.Seen seen) {
    try {
      marks.refuseSinks(seen);
      return true;
    } catch (RsmException e) {
      LOG.warn("{}. The log continues without the snapshot", e.getMessage());
      return false;
    }
  }

  /** What a reader waits for after {@link #find} has found nothing. */
  public String outage() {
    return marks.outage();
  }

  /**
   * Looks for a snapshot to start from, or begins one. A replica that may not write waits for one
   * that may, for a while. Returns the revision to read from; 0 if there is none yet.
   */
  public long find(long last) throws InterruptedException {
    next = null;
    parts.reset();
    SnapshotMarkerStore.Seen seen = marks.read();
    Rounds.Step step = rounds.next(seen.marker(), seen.revision(), last, micros());
    if (step.begin() != null) {
      marks.refuseSinks(seen);
      if (othersMayBegin(seen)) {
        return 0;
      }
      if (marks.write(step.begin().value(), seen.markerRevision())) {
        LOG.info("log {} resumes with a new snapshot of its cluster", rsmId);
      } else {
        marks.waitForOthers();
      }
    }
    return step.join();
  }

  /**
   * Asks healthy sources for a snapshot, which has the numbers that they use. Only if none answers,
   * all entries get new ones.
   */
  private boolean othersMayBegin(SnapshotMarkerStore.Seen seen) throws InterruptedException {
    return hasAsked(seen) && micros() - askedMicros < ANSWER_MICROS;
  }

  private boolean hasAsked(SnapshotMarkerStore.Seen seen) throws InterruptedException {
    boolean isAsked = seen.marker() == null && seen.markerRevision() > 0;
    if (askedMicros == 0 && (isAsked || marks.ask(seen.markerRevision()))) {
      askedMicros = micros();
    }
    return askedMicros != 0;
  }

  @Override
  public void close() {
    requests.close();
  }
}
