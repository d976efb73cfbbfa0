package io.picsou.etcd.replication.read;

import io.picsou.common.Timer;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.watch.MemberWatch;
import io.picsou.etcd.replication.conflict.ReverseLinkProbe;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.lease.ReadAhead;
import io.picsou.etcd.replication.readiness.PeriodicRequest;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.LogAdmission;
import io.picsou.etcd.replication.snapshot.RestoreVote;
import io.picsou.etcd.replication.snapshot.SnapshotCoordinator;
import io.picsou.etcd.replication.timeline.AnchorWriter;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns revisions into the entries of a log that has a name. Its replicas keep state in etcd under
 * that name, so only such a log has snapshots, leases, heartbeats and a proof of its history.
 */
final class NamedLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NamedLog.class);

  /** How often to poll for a snapshot while there is none to start from. */
  private static final long SNAPSHOT_POLL_NANOS = Duration.ofMillis(200).toNanos();

  /**
   * How long the watch is delayed for the startup check of the snapshot marker. That check may
   * choose a snapshot over a long history, whose replay would slow down the member's clients.
   */
  private final Timer startupCheck = Timer.start(Duration.ofSeconds(10));

  private final EtcdConfig config;
  private final String name;
  private final MemberWatch watch;
  private final RevisionSequencer sequencer;
  private final RevisionSizeLimit sizeLimit;
  private final ReverseLinkProbe.Responder probeResponder;
  private final SnapshotCoordinator snapshots;
  private final LeaseReplicator leases;

  /** Null for a log whose settings rule out a proof of its history. */
  private final LogProof proof;

  private final boolean snapshotsEnabled;
  private final boolean failsOnRestore;
  private final boolean copiesAllKeys;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Revisions that the watch has returned, and that have not become entries yet. */
  private final Deque<RevisionEvents> unread = new ArrayDeque<>();

  /**
   * What the next entry belongs to.
   *
   * <pre>
   *   CHANGES      a snapshot's first marker    SNAPSHOT
   *   SNAPSHOT     its last marker              CHANGES
   *   any          history is lost              GAP
   *   GAP          a snapshot's start is found  SNAPSHOT
   * </pre>
   */
  private enum Phase {
    CHANGES,
    SNAPSHOT,
    /** The next entry must be the start of a snapshot. */
    GAP
  }

  private Phase phase = Phase.CHANGES;

  /** Why the snapshot after a gap has to replace a revision that could be read, or null. */
  private HistoryUnavailableException oversized;

  /** How the cluster is known to have lost revisions that were read, or null. */
  private String historyRewritten;

  /** Whether {@link SnapshotCoordinator#resume} has succeeded. */
  private boolean startupChecked;

  private volatile String snapshotOutage;
  private volatile PeriodicRequest heartbeats;

  /** These two are null unless the reader may accept a restore that has lost only heartbeats. */
  private final RestoreVote restoreVote;

  private final KvClient voteRequests;

  NamedLog(
      EtcdConfig config,
      EtcdReaderOptions options,
      EtcdMember member,
      MemberWatch watch,
      RevisionSequencer sequencer,
      RevisionSizeLimit sizeLimit) {
    this.config = config;
    this.name = options.log();
    this.watch = watch;
    this.sequencer = sequencer;
    this.sizeLimit = sizeLimit;
    this.probeResponder = new ReverseLinkProbe.Responder(member, config.appliedPrefix(), name);
    boolean resumes = sequencer.lastSequence() > 0;
    this.snapshots =
        new SnapshotCoordinator(
            config, name, options.connector(), resumes, sequencer.storedRaftPosition());
    this.leases = new LeaseReplicator(config, name, resumes);
    // A log that begins after a base revision is meant to leave out the keys before it.
    this.copiesAllKeys = config.baseRevision() == 1 || config.leases().equals("true");
    this.snapshotsEnabled = config.snapshotsEnabled();
    this.failsOnRestore = config.failsOnRestore();
    this.proof = config.provesHistory() ? new LogProof(config, name, watch, sizeLimit) : null;
    if (failsOnRestore && options.replicas() > 0) {
      this.voteRequests = new KvClient(config, config.getDuration(EtcdConfig.REQUEST_TIMEOUT));
      this.restoreVote =
          new RestoreVote(
              voteRequests,
              new SinkKeys(config.appliedPrefix(), name),
              options.replica(),
              options.replicas(),
              config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT));
    } else {
      this.voteRequests = null;
      this.restoreVote = null;
    }
  }

  /** Whether a snapshot needs this reader's reads in order to advance. */
  boolean isInSnapshot() {
    return phase == Phase.GAP || (phase == Phase.SNAPSHOT && !snapshots.isPausing());
  }

  void requireBegunLog(long revision) {
    snapshots.restoreGuard().requireBegunLog(revision);
  }

  /** The supplier returns the last revision that is known to continue the log, or 0. */
  void startHeartbeats(boolean isOnByDefault, LongSupplier verifiedRevision) {
    heartbeats =
        PeriodicRequest.start(
            config,
            "picsou-heartbeat",
            ("Replication continues, but the standby cannot tell the age of its copy unless another source of log %s"
                    + " writes heartbeats. Allow writes to %s, or set %s=0")
                .formatted(name, config.appliedPrefix(), EtcdConfig.HEARTBEAT_INTERVAL),
            new HeartbeatWriter(
                config,
                name,
                isOnByDefault,
                verifiedRevision,
                System::currentTimeMillis,
                this::anchors));
  }

  void disablePacing() {
    snapshots.disablePacing();
  }

  /** Returns null unless this reader may write anchors. Any thread may call it. */
  private AnchorWriter anchors() {
    return proof == null || snapshots.hasConflict() ? null : proof.anchors();
  }

  void answerProbes() {
    if (config.isTwoWay()) {
      probeResponder.listen();
    }
  }

  /** Returns what the log waits for besides the watch, or null. */
  String outage() {
    return snapshotOutage;
  }

  /** Returns the entry of the next revision, or null if there is none yet. */
  EntryBuffer.Item next(Duration timeout) throws InterruptedException {
    try {
      if (!isAdmitted(timeout)
          || (phase == Phase.GAP && !seekToSnapshot(timeout))
          || (unread.isEmpty() && !watchRevisions(timeout))) {
        return null;
      }
      return takeRevision();
    } catch (HistoryUnavailableException e) {
      onHistoryLost(e);
      return null;
    }
  }

  /** Makes the writes that are due, and returns whether the watch has delivered revisions. */
  private boolean watchRevisions(Duration timeout) throws InterruptedException {
    if (anchors() != null) {
      proof.writeIfDue();
    }
    if (snapshotsEnabled) {
      startupChecked =
          startupChecked || snapshots.resume(sequencer.last().revision(), sequencer.shift());
      if (!startupChecked && delaysWatch()) {
        return false;
      }
      snapshots.registration().writeIfRequested();
      snapshots.writeNextMarker(sequencer.shift());
      leases.retry();
    }
    List<RevisionEvents> revisions = watch.next(sequencer.last(), timeout);
    if (revisions == null) {
      recordRaftPosition();
      return false;
    }
    if (snapshotsEnabled && failsOnRestore && !startupChecked) {
      // The member has come up before the check has shown that it was not restored.
      watch.reset();
      return false;
    }
    unread.addAll(revisions);
    if (snapshotsEnabled) {
      if (leases.isOn() && revisions.stream().anyMatch(LeaseReplicator::hasLease)) {
        ReadAhead.extend(unread, watch);
      }
      snapshots.registration().write();
    }
    recordRaftPosition();
    return true;
  }

  /** Returns whether the log's name is known not to belong to another log. */
  private boolean isAdmitted(Duration timeout) throws InterruptedException {
    LogAdmission admission = snapshots.admission();
    if (admission.isAdmitted()) {
      return true;
    }
    admission.check();
    snapshotOutage = admission.outage();
    if (snapshotOutage != null) {
      pause(timeout);
    } else if (!admission.isAdmitted() && !delaysWatch()) {
      // The member does not respond. Only the watch reports that, and fails if it lasts too long.
      if (watch.next(sequencer.last(), timeout) != null) {
        watch.reset();
      }
    }
    return admission.isAdmitted();
  }

  private boolean delaysWatch() {
    return snapshotsEnabled && !startupCheck.isExpired();
  }

  private void pause(Duration timeout) throws InterruptedException {
    closed.await(Math.min(timeout.toNanos(), SNAPSHOT_POLL_NANOS), TimeUnit.NANOSECONDS);
  }

  private void recordRaftPosition() throws InterruptedException {
    if (startupChecked) {
      snapshots.raftRecorder().update(watch.verifiedStream());
    }
  }

  private void onHistoryLost(HistoryUnavailableException e) throws InterruptedException {
    if (!snapshotsEnabled || !(e.isSameCluster() || snapshots.knowsCluster())) {
      throw e;
    }
    if (sequencer.lastSequence() == 0) {
      LOG.info("{}. The log begins with a snapshot", e.reason());
    } else if (failsOnRestore && e.isHistoryRewritten()) {
      LOG.warn("Cannot resume from the offset: {}", e.reason());
    } else {
      LOG.warn("{}. The log resumes with a snapshot", e.reason());
    }
    phase = Phase.GAP;
    historyRewritten = e.isHistoryRewritten() ? e.reason() : null;
    snapshots.registration().onHistoryLost(leases.isOn());
    unread.clear();
    watch.reset();
    if (!e.isSameCluster()) {
      watch.trustCluster();
    }
  }

  /** Positions the reader at the start of a snapshot. Returns false if there is none yet. */
  private boolean seekToSnapshot(Duration timeout) throws InterruptedException {
    long revision = 0;
    try {
      boolean trusted =
          snapshots
              .restoreGuard()
              .checkBeforeSnapshot(
                  historyRewritten,
                  sequencer.lastSequence() > 0,
                  sequencer.last().revision(),
                  restoreVote);
      snapshots.registration().write();
      revision =
          snapshots.findStart(sequencer.lastSequence(), sequencer.shift(), trusted, anchors());
      snapshotOutage = revision == 0 ? snapshots.outage() : null;
    } catch (RsmException e) {
      if (!e.retriable()) {
        throw oversized == null ? e : RevisionSizeLimit.withoutSnapshot(oversized, e);
      }
      snapshotOutage = e.getMessage();
    }
    if (revision == 0) {
      pause(timeout);
      return false;
    }
    sequencer.skipTo(revision);
    leases.skip();
    phase = Phase.SNAPSHOT;
    oversized = null;
    return true;
  }

  /** Returns null if the entry needs a response from the member, and must be retried. */
  private EntryBuffer.Item takeRevision() throws InterruptedException {
    RevisionEvents revision = unread.getFirst();
    checkSize(revision);
    Entry entry;
    try {
      entry = entryOf(revision);
    } catch (RsmException e) {
      if (e.retriable()) {
        return null;
      }
      throw e;
    }
    if (restoreVote != null) {
      restoreVote.onRead(revision, watch.newestRevision());
    }
    RaftPosition raft = snapshots.raftRecorder().offsetPosition();
    unread.removeFirst();
    return new EntryBuffer.Item(
        proof == null ? entry : proof.stamp(entry),
        sequencer.offset(watch.clusterId(), raft),
        revision.revision());
  }

  void checkSize(RevisionEvents revision) {
    try {
      sizeLimit.check(revision);
    } catch (HistoryUnavailableException e) {
      snapshots.abandonHistory();
      oversized = e;
      throw e;
    }
  }

  private void prepareProof(RevisionEvents revision, SnapshotMarker marker)
      throws InterruptedException {
    try {
      proof.prepare(revision, marker, sequencer.shift());
    } catch (HistoryUnavailableException e) {
      if (sequencer.last().digest() != 0) {
        snapshots.abandonHistory(); // The watch has recognized the last revision.
      }
      throw e;
    }
  }

  private Entry entryOf(RevisionEvents revision) throws InterruptedException {
    SnapshotMarker marker = snapshots.markerIn(revision);
    if (proof != null) {
      prepareProof(revision, marker);
    }
    leases.advance(revision);
    if (marker != null) {
      phase = marker.isEnd() ? Phase.CHANGES : Phase.SNAPSHOT;
      SnapshotChunk chunk =
          marker.isEnd() ? null : snapshots.readChunk(revision.revision(), marker, leases.isOn());
      leases.publishTtls(revision.revision(), chunk);
      Entry entry = sequencer.next(revision, marker, chunk, leases.isOn());
      snapshots.onMarkerRead(revision.revision(), marker, chunk);
      return entry;
    }
    if (snapshotsEnabled
        && copiesAllKeys
        && leases.needsSnapshot(revision)
        && !snapshots.requestAfter(revision.revision())) {
      throw new UnansweredException(
          "a snapshot for the leases of existing keys is still to be requested");
    }
    leases.publishTtls(unread, snapshots::isControl);
    snapshots.onChangesRead(revision);
    return sequencer.next(revision, leases.headers(revision));
  }

  @Override
  public void close() {
    closed.countDown();
    if (proof != null) {
      proof.close();
    }
    if (voteRequests != null) {
      voteRequests.close();
    }
    if (heartbeats != null) {
      heartbeats.close();
    }
    snapshots.close();
    leases.close();
  }
}
