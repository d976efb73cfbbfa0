package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.etcd.replication.lease.SourceFact;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.timeline.AnchorWriter;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one replica's share of the snapshots of a log.
 *
 * <p>Whenever the reader has turned a snapshot marker into an entry, this class tries to write the
 * next marker. All replicas do the same, and one of them wins, so a snapshot continues as long as
 * any replica runs. It also starts a snapshot on request, periodically, or when the reader has lost
 * its offset.
 *
 * <p>A snapshot that only lets the topics fill a target later follows a {@link SnapshotPace}. Any
 * other request replaces it with one at full speed.
 *
 * <p>No call blocks for long. After a retriable exception, the caller repeats the call. One thread
 * uses it, but any thread may call {@link #close}.
 */
public final class SnapshotCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCoordinator.class);

  private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(500);

  /** The default limit of a chunk. A single larger key gets a chunk of its own. */
  private static final int CHUNK_BYTES = 256 << 10;

  /**
   * How long a replica that has lost its offset waits for the others to start the snapshot that it
   * has requested.
   */
  private static final long PEER_TIMEOUT_MICROS = 3_000_000;

  /**
   * Stands for the revision of a marker that the reader has not reached yet. No write that expects
   * it can succeed.
   */
  private static final long UNREAD = -1;

  private final long createdNanos = System.nanoTime();
  private final long createdMicros =
      Math.max(SourceFact.RENUMBERED, ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
  private final String rsmId;
  private final String keysDigest;
  private final SnapshotMarkerStore store;
  private final KvClient requests;
  private final SnapshotChunkReader chunks;
  private final SnapshotSelector selector;
  private final SnapshotSchedule schedule;
  private final SnapshotPace pace;

  /** Whether the size of the database has been requested for the current snapshot. */
  private boolean isSized;

  private boolean pacesPeriodicSnapshots = true;

  /** The keys that a paced snapshot has yet to send, or null if none is under way. */
  private KeyIntervals unsentKeys;

  /** The marker to write next, or null. */
  private SnapshotMarker nextMarker;

  /** The mod revision that the marker key must have for that write to succeed. */
  private long expectedMarkerRevision;

  /**
   * Whether the last snapshot is known to have ended, or none has begun, so that the interval runs.
   */
  private boolean isBetweenSnapshots;

  private final LogAdmission admission;
  private final LogRegistration registration;
  private final RestoreGuard restoreGuard;
  private final RaftRecorder raftRecorder;
  private final boolean resumes;

  /** A request on these can stay pending while the marker is read. */
  private final KvClient raftRequests;

  /** How long a replica that may not start a snapshot waits for one. */
  private final long joinTimeoutMicros;

  /** When that wait began, or 0. */
  private long joinWaitMicros;

  /** Whether the reader has given up a history that it has read without a gap. */
  private boolean abandonedHistory;

  /** Whether a user or another replica has requested a snapshot. */
  private boolean snapshotRequested;

  /** When this replica requested a snapshot from the others, or 0. */
  private long requestSentMicros;

  /** Whether a marker with a different key filter has been read before. */
  private boolean sawOtherKeys;

  /**
   * Creates the coordinator without contacting etcd.
   *
   * @param connector the name of the connector that runs this reader, or empty
   * @param resumes whether an earlier reader has already read entries of this log
   * @param offsetPosition the position of the Raft log in that reader's offset, or null
   */
  public SnapshotCoordinator(
      EtcdConfig config,
      String rsmId,
      String connector,
      boolean resumes,
      RaftPosition offsetPosition) {
    List<ByteString> reserved = ReservedKeys.of(config.appliedPrefix()).prefixes();
    KeyIntervals keys = config.replicatedKeys().without(reserved);
    this.rsmId = rsmId;
    this.keysDigest = keys.digest();
    this.requests = new KvClient(config, REQUEST_TIMEOUT);
    LogOwner own =
        new LogOwner(connector, keysDigest, config.baseRevision(), config.failsOnRestore(), false);
    LogOwnership ownership = new LogOwnership(own, config.leases(), resumes);
    this.store = new SnapshotMarkerStore(config, requests, rsmId, ownership);
    this.admission = new LogAdmission(config, store, ownership, resumes);
    this.registration = new LogRegistration(store, ownership, rsmId, config.leases(), resumes);
    this.raftRequests = new KvClient(config, REQUEST_TIMEOUT);
    ByteString readable = store.registrationKey();
    this.raftRecorder =
        new RaftRecorder(
            store,
            raftRequests,
            new RaftProbe(raftRequests, readable, config),
            rsmId,
            config.failsOnRestore(),
            offsetPosition);
    this.restoreGuard =
        new RestoreGuard(
            store,
            new RaftProbe(raftRequests, readable, config),
            raftRecorder,
            rsmId,
            config.failsOnRestore());
    this.joinTimeoutMicros =
        Math.max(
            PEER_TIMEOUT_MICROS,
            config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT).toNanos() / 1_000);
    this.resumes = resumes;
    this.chunks = new SnapshotChunkReader(requests, rsmId, keys);
    this.selector = new SnapshotSelector(keysDigest, CHUNK_BYTES);
    this.pace =
        new SnapshotPace(
            config.getDuration(EtcdConfig.SNAPSHOT_INTERVAL),
            config.getInt(EtcdConfig.SNAPSHOT_MIN_RATE));
    this.schedule =
        new SnapshotSchedule(
            requests,
            new SinkKeys(config.appliedPrefix(), rsmId).snapshotInterval(),
            config.getDuration(EtcdConfig.SNAPSHOT_INTERVAL),
            pace);
  }

  /** Returns a time that never steps, and that is high enough to mark a log as renumbered. */
  private long epochMicros() {
    return createdMicros + (System.nanoTime() - createdNanos) / 1_000;
  }

  /**
   * Returns the marker of this log that a revision wrote, or null.
   *
   * @throws HistoryUnavailableException if the marker predates a change of the key filter, or the
   *     revision deleted the log's registration
   * @throws RsmException if another replica has a different key filter
   */
  public SnapshotMarker markerIn(RevisionEvents revision) throws InterruptedException {
    if (store.isEndedIn(revision)) {
      // The target may have changed since then, and the changes that came back from it would not be
      // sent again. Only a snapshot can make it equal.
      String why = "the keys of log " + rsmId + " were deleted in revision " + revision.revision();
      abandonedHistory = true;
      throw new HistoryUnavailableException(why, why);
    }
    ByteString written = store.writtenIn(revision);
    restoreGuard.checkMarker(written);
    if (written != null && !SnapshotMarker.isMarker(written)) {
      // Deleting the marker, or writing any other value, requests a new snapshot.
      snapshotRequested = true;
      nextMarker = null;
      expectedMarkerRevision = revision.revision();
      return null;
    }
    SnapshotMarker marker = written == null ? null : store.parse(written);
    if (marker != null && !marker.keys().equals(keysDigest)) {
      throw otherKeys();
    }
    return marker;
  }

  /**
   * The first marker with another key filter may predate a change of the settings, so the reader
   * resumes with a snapshot. A second one shows that the replicas disagree, which is fatal. If the
   * log has an owner, its record decides instead which reader gives up.
   */
  private RsmException otherKeys() throws InterruptedException {
    boolean hasOwner = store.read().owner() != null;
    if (store.conflict() != null) {
      return store.conflict();
    }
    String why =
        ("another replica of log %s selects different keys: give all of them the same %s, %s"
                + " and %s")
            .formatted(rsmId, EtcdConfig.INCLUDE, EtcdConfig.EXCLUDE, EtcdConfig.APPLIED_PREFIX);
    if (sawOtherKeys && !hasOwner) {
      return RsmException.fatal(why);
    }
    sawOtherKeys = true;
    abandonedHistory = true;
    return new HistoryUnavailableException(
        "a snapshot was started with a different key filter", why);
  }

  /** Records that the reader gives up a revision that it could read, and needs a snapshot. */
  public void abandonHistory() {
    abandonedHistory = true;
  }

  /** See {@link SnapshotChunkReader#read}. */
  public SnapshotChunk readChunk(long revision, SnapshotMarker marker, boolean withLeases)
      throws InterruptedException {
    SnapshotChunk chunk = chunks.read(revision, marker, withLeases);
    readDatabaseSize(marker.isPaced());
    return chunk;
  }

  /** Without an answer, the pace keeps its last size, and a snapshot that needs it asks again. */
  private void readDatabaseSize(boolean isNeeded) throws InterruptedException {
    if (isSized) {
      return;
    }
    try {
      StatusResponse status = requests.status();
      pace.setDatabaseBytes(
          status.getDbSizeInUse() > 0 ? status.getDbSizeInUse() : status.getDbSize());
      isSized = true;
    } catch (RsmException e) {
      isSized = !isNeeded || !e.retriable();
      LOG.debug("Log {} cannot read the size of its database: {}", rsmId, e.getMessage());
    }
  }

  /** Makes this replica begin periodic snapshots at full speed. */
  public void disablePacing() {
    pacesPeriodicSnapshots = false;
  }

  /** Returns whether a paced snapshot waits before its next chunk. */
  public boolean isPausing() {
    SnapshotMarker marker = nextMarker;
    return marker != null
        && marker.isPaced()
        && !marker.isFirst()
        && !marker.isEnd()
        && !pace.isDue(epochMicros() / 1_000);
  }

  /** Records that a revision without a marker has become an entry. */
  public void onChangesRead(RevisionEvents revision) {
    if (unsentKeys == null) {
      return;
    }
    for (Event event : revision.events()) {
      KeyValue key = event.getKv();
      if (key.getVersion() == 1 && unsentKeys.contains(key.getKey())) {
        pace.onKeyCreated((long) key.getKey().size() + key.getValue().size());
      }
    }
  }

  /** Records that a marker has become an entry, and prepares the next marker. */
  public void onMarkerRead(long revision, SnapshotMarker marker, SnapshotChunk chunk) {
    nextMarker = marker.isEnd() ? null : marker.next(revision, chunk);
    unsentKeys =
        marker.isPaced() && nextMarker != null && !nextMarker.isEnd()
            ? nextMarker.keysOf(chunk.replicated())
            : null;
    chunks.recordProgress(marker, chunk);
    if (marker.isEnd()) {
      isSized = false;
    } else {
      pace.onChunk(marker.isFirst(), chunk.dataBytes(), epochMicros() / 1_000);
    }
    expectedMarkerRevision = revision;
    isBetweenSnapshots = marker.isEnd();
    snapshotRequested = false;
    store.onMarkerRead();
    requestSentMicros = 0;
    joinWaitMicros = 0;
    abandonedHistory = false;
  }

  /**
   * Checks the marker once at startup. It resumes a snapshot that is stalled, perhaps because this
   * replica was stopped.
   *
   * @param last the last revision that was read
   * @param shift the difference between its sequence number and the revision
   * @return false if the member has not responded
   * @throws HistoryUnavailableException if the reader is so far behind that a snapshot is cheaper,
   *     or if the log was renumbered at an earlier revision
   */
  public boolean resume(long last, long shift) throws InterruptedException {
    SnapshotMarkerStore.State state = store.tryRead();
    if (state == null) {
      return false;
    }
    boolean maySkip;
    try {
      maySkip = restoreGuard.checkAtStart(state, resumes, last);
    } catch (RsmException e) {
      if (e.retriable()) {
        return false;
      }
      throw e;
    }
    registration.onStateRead(state);
    if (maySkip && prefersSnapshot(last, state)) {
      String reason = state.revision() - last + " revisions are still to be read";
      throw new HistoryUnavailableException(reason, "log " + rsmId + ": " + reason);
    }
    SnapshotSelector.Found found = state.marker();
    boolean isRead = state.markerRevision() <= last;
    if (found != null && isRead && found.marker().keys().equals(keysDigest)) {
      if (found.marker().shift() != shift) {
        // Either a release without snapshots has read past the marker, or the marker is from a
        // backup. The restore guard assumes the latter. A reader without an offset has seen no
        // history that could be gone: its base revision is simply later than the marker.
        throw new HistoryUnavailableException(
            restoreGuard.isEnabled() && resumes
                ? "the snapshot marker is outdated: the cluster was "
                    + HistoryUnavailableException.REWRITTEN
                : "a snapshot began before revision " + last + ", and has renumbered the entries",
            "log " + rsmId + " has different sequence numbers at revision " + last);
      }
      nextMarker = found.marker().isEnd() ? null : found.marker().again(found.revision());
    }
    snapshotRequested = found == null && isRead && state.markerRevision() > 0;
    expectedMarkerRevision = isRead ? state.markerRevision() : UNREAD;
    isBetweenSnapshots = isRead && nextMarker == null && !restoreGuard.isWiped(state, resumes);
    return true;
  }

  /**
   * Returns whether the reader is too far behind, and a snapshot has started or could be requested.
   */
  private boolean prefersSnapshot(long last, SnapshotMarkerStore.State state)
      throws InterruptedException {
    boolean isFarBehind =
        state.revision() - last > ClusterWatch.MAX_LAG_REVISIONS && state.sink() == null;
    boolean hasBegun =
        state.marker() != null
            && state.markerRevision() > last
            && !SnapshotMarker.isPacing(state.markerValue());
    return isFarBehind && (hasBegun || requestOnce(state));
  }

  /** Whether the member's cluster was this log's source before. */
  public boolean knowsCluster() throws InterruptedException {
    SnapshotMarkerStore.State state = store.tryRead();
    return state != null && state.known();
  }

  /** Returns whether another log has this log's name. Any thread may call it. */
  public boolean hasConflict() {
    return store.conflict() != null;
  }

  public LogAdmission admission() {
    return admission;
  }

  public LogRegistration registration() {
    return registration;
  }

  public RestoreGuard restoreGuard() {
    return restoreGuard;
  }

  public RaftRecorder raftRecorder() {
    return raftRecorder;
  }

  /** See {@link SnapshotMarkerStore#isControl}. */
  public boolean isControl(RevisionEvents revision) {
    return store.isControl(revision);
  }

  /**
   * Makes sure that a snapshot starts after a revision. Returns false if the call must be repeated.
   */
  public boolean requestAfter(long revision) throws InterruptedException {
    SnapshotMarkerStore.State state = store.read();
    SnapshotSelector.Found found = state.marker();
    if (found == null ? state.markerRevision() >= revision : found.start() > revision) {
      return true;
    }
    store.requestSnapshot(state);
    return store.isRefused();
  }

  /**
   * Writes the marker that continues or starts a snapshot, if one is due and no other replica is
   * faster.
   */
  public void writeNextMarker(long shift) throws InterruptedException {
    long now = epochMicros() / 1_000;
    boolean isDue =
        isBetweenSnapshots && !snapshotRequested && schedule.isDue(expectedMarkerRevision, now);
    if (nextMarker == null && (snapshotRequested || isDue)) {
      SnapshotMarkerStore.State state = store.tryRead();
      if (state != null) {
        if (isDue) {
          store.failIfSinkWritesHere(state);
        }
        nextMarker =
            isDue || mayBegin(state)
                ? SnapshotMarker.first(
                    shift, speed(state, isDue && pacesPeriodicSnapshots), keysDigest)
                : null;
        if (state.markerRevision() == 0) {
          expectedMarkerRevision = 0; // The marker key was deleted, or never written.
        }
        schedule.restart(now);
        isBetweenSnapshots = nextMarker == null;
        snapshotRequested = false;
      }
    }
    if (nextMarker != null
        && !isPausing()
        && holdsName()
        && store.write(nextMarker.value(), expectedMarkerRevision)) {
      nextMarker = null;
    }
  }

  private static SnapshotSpeed speed(SnapshotMarkerStore.State state, boolean isPaced) {
    if (isPaced || state.markerValue().equals(SnapshotMarker.BEGIN_PACED)) {
      return SnapshotSpeed.PACED;
    }
    return SnapshotSpeed.full(
        Math.max(CHUNK_BYTES, SnapshotMarker.requestedChunkBytes(state.markerValue())));
  }

  /** A new log registers before its first marker, so that only one of two racing logs has any. */
  private boolean holdsName() throws InterruptedException {
    if (!resumes) {
      registration.write();
    }
    return resumes || registration.isWritten();
  }

  /**
   * Returns whether a requested snapshot is possible. If it is not, the log continues without it.
   */
  private boolean mayBegin(SnapshotMarkerStore.State state) {
    try {
      store.failIfSinkWritesHere(state);
      return true;
    } catch (RsmException e) {
      LOG.warn("{}. The log continues without the snapshot", e.getMessage());
      return false;
    }
  }

  /** Describes what the reader is waiting for after {@link #findStart} has found nothing. */
  public String outage() {
    return store.outage();
  }

  /**
   * Finds a snapshot to resume from, or starts one. A replica that may not write waits for another
   * one, up to a timeout.
   *
   * @param last the last sequence number that this replica has produced
   * @param shift that sequence number minus its revision
   * @param trusted the result of {@link RestoreGuard#checkBeforeSnapshot}
   * @param anchors null unless the log proves its history
   * @return the revision of the snapshot's first marker, or 0 if there is none yet
   */
  public long findStart(long last, long shift, boolean trusted, AnchorWriter anchors)
      throws InterruptedException {
    nextMarker = null;
    chunks.reset();
    SnapshotMarkerStore.State state = store.read();
    restoreGuard.checkMarker(state.markerValue());
    selector.onShiftSeen(shift);
    selector.onShiftSeen(SnapshotMarker.shiftIn(state.markerValue()));
    if (anchors != null) {
      selector.onShiftSeen(anchors.storedShift());
    }
    if (SnapshotMarker.isPacing(state.markerValue())) {
      requestSentMicros = 0;
      if (store.requestSnapshot(state) || !store.isRefused()) {
        return 0; // A snapshot at full speed replaces the paced one.
      }
    }
    SnapshotSelector.Step step =
        selector.next(state.marker(), state.revision(), last, epochMicros());
    if (step.begin() != null) {
      store.failIfSinkWritesHere(state);
      if (!holdsName() || isWaitingForPeers(state)) {
        return 0;
      }
      if (!trusted && !abandonedHistory) {
        joinWaitMicros = joinWaitMicros == 0 ? epochMicros() : joinWaitMicros;
        if (epochMicros() - joinWaitMicros > joinTimeoutMicros) {
          throw restoreGuard.unknownHistory();
        }
        return 0;
      }
      TxnRequest anchor =
          anchors == null
              ? TxnRequest.getDefaultInstance()
              : anchors.renumber(step.begin().shift(), restoreGuard.hasAcceptedRestore());
      if (store.write(step.begin().value(), state.markerRevision(), anchor)) {
        LOG.info("log {} resumes with a new snapshot of its cluster", rsmId);
      } else {
        store.failIfRefusedTooLong();
      }
    }
    return step.join();
  }

  /**
   * Requests a snapshot from the healthy replicas, and returns whether to keep waiting for them.
   * Their snapshot keeps the current numbering. The log is renumbered only if none of them
   * responds.
   */
  private boolean isWaitingForPeers(SnapshotMarkerStore.State state) throws InterruptedException {
    return requestOnce(state) && epochMicros() - requestSentMicros < PEER_TIMEOUT_MICROS;
  }

  private boolean requestOnce(SnapshotMarkerStore.State state) throws InterruptedException {
    boolean alreadyRequested = state.marker() == null && state.markerRevision() > 0;
    if (requestSentMicros == 0 && (alreadyRequested || store.requestSnapshot(state))) {
      requestSentMicros = epochMicros();
    }
    return requestSentMicros != 0;
  }

  @Override
  public void close() {
    requests.close();
    raftRequests.close();
  }
}
