package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.replication.history.HistoryGate;
import io.picsou.etcd.replication.history.HistoryGate.Judgment;
import io.picsou.etcd.replication.history.HistoryGate.Raft;
import io.picsou.etcd.replication.history.HistoryGate.Verdict;
import io.picsou.etcd.replication.history.RaftPosition;
import io.picsou.etcd.replication.history.RaftProbe;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code etcd.on.restore=fail}. It stops a log whose cluster was restored from a backup
 * or wiped, because a snapshot of that cluster would delete the lost data from the target too.
 *
 * <p>The {@link HistoryGate} decides, from what the reader's watch has shown and from the position
 * that the {@link RaftRecorder} has stored. The guard records a restore in the cluster, by writing
 * {@code restored} to the log's snapshot marker. This also stops the other replicas. A wiped
 * cluster needs no record, because it lacks the log's keys altogether. The only restore that a
 * snapshot may follow is one that a {@link RestoreVote} accepts.
 *
 * <p>With {@code etcd.on.restore=snapshot}, no check fails, and {@code restored} requests a
 * snapshot like any other value that is not a marker. Not thread-safe.
 */
public final class RestoreGuard {
  /** The value of the snapshot marker key that records a restore. */
  public static final ByteString RESTORED = ByteString.copyFromUtf8("restored");

  private static final Logger LOG = LoggerFactory.getLogger(RestoreGuard.class);

  private final SnapshotMarkerStore store;
  private final RaftProbe probe;
  private final RaftRecorder recorder;
  private final String rsmId;
  private final boolean enabled;
  private boolean acceptedRestore;

  /** The argument of {@link #requireBegunLog}, or null. */
  private Long begunAfter;

  RestoreGuard(
      SnapshotMarkerStore store,
      RaftProbe probe,
      RaftRecorder recorder,
      String rsmId,
      boolean enabled) {
    this.probe = probe;
    this.recorder = recorder;
    this.store = store;
    this.rsmId = rsmId;
    this.enabled = enabled;
  }

  /**
   * Makes the first check fail in a cluster without the keys of the log, although the reader has no
   * offset.
   */
  public void requireBegunLog(long revision) {
    begunAfter = revision;
  }

  private void checkBegun(SnapshotMarkerStore.State state) {
    if (!enabled || begunAfter == null) {
      return;
    }
    if (begunAfter > 0 && state.markerRevision() <= begunAfter) {
      throw failure();
    }
    if (!state.known()) {
      throw RsmException.fatal(
          ("The etcd cluster has none of the keys of log %s, although this connector has read that log for an earlier link."
                  + " The cluster was probably wiped, so replication has stopped, and the target keeps its data. To copy this cluster"
                  + " nevertheless, reset the offsets of this connector")
              .formatted(rsmId));
    }
  }

  /** Fails if a value of the marker key records a restore. The value may be null. */
  void checkMarker(ByteString value) {
    if (enabled && RESTORED.equals(value)) {
      throw failure();
    }
  }

  /** Returns whether the last check has found a restore that lost only heartbeats. */
  boolean hasAcceptedRestore() {
    return acceptedRestore;
  }

  boolean isEnabled() {
    return enabled;
  }

  /**
   * Returns whether the cluster must be treated as wiped. Nothing may be written to it then,
   * because any key of the log would hide that.
   *
   * @param hasEntries whether entries of this log have been read before
   */
  boolean isWiped(SnapshotMarkerStore.State state, boolean hasEntries) {
    return enabled && hasEntries && !state.known();
  }

  /**
   * Fails if the cluster was restored while the reader was stopped, even if it still has the
   * revision of the reader's offset: the target may have later ones. After a retriable exception,
   * repeat the call.
   *
   * @return whether a snapshot may replace revisions that could still be read
   */
  boolean checkAtStart(SnapshotMarkerStore.State state, boolean hasEntries, long lastRevision)
      throws InterruptedException {
    checkMarker(state.markerValue());
    checkBegun(state);
    return !enabled
        || (!isWiped(state, hasEntries) && judge(state, null, hasEntries, lastRevision, null));
  }

  /**
   * Fails if the history that the reader has missed is another one. After a retriable exception,
   * repeat the call.
   *
   * @param rewritten how the reader has seen that revisions it had read are gone, or null
   * @param hasEntries whether entries of this log have been read before
   * @param lastRevision the revision of the last of those entries
   * @param vote null if the reader does not know the other replicas
   * @return whether this replica may start a snapshot. If not, it may only join one that a replica
   *     with better evidence has started
   */
  public boolean checkBeforeSnapshot(
      String rewritten, boolean hasEntries, long lastRevision, RestoreVote vote)
      throws InterruptedException {
    if (!enabled) {
      return true;
    }
    SnapshotMarkerStore.State state = store.read();
    checkMarker(state.markerValue());
    if (!hasEntries) {
      checkBegun(state);
    }
    if (isWiped(state, hasEntries)) {
      throw failure();
    }
    boolean wentBack = hasEntries && state.revision() < lastRevision;
    return judge(
        state,
        wentBack ? "its revision is lower than before" : rewritten,
        hasEntries,
        lastRevision,
        vote);
  }

  /** Records a restore and fails, or returns whether there is evidence against one. */
  private boolean judge(
      SnapshotMarkerStore.State state,
      String rewritten,
      boolean hasEntries,
      long lastRevision,
      RestoreVote vote)
      throws InterruptedException {
    acceptedRestore = false;
    RaftPosition recorded = recorder.recorded(state, hasEntries);
    if (rewritten == null && !hasEntries && recorded == null) {
      return true; // The log is new, so nothing has been replicated.
    }
    Raft raft = rewritten == null ? Raft.of(recorded, probe.sample(), lastRevision) : Raft.UNKNOWN;
    Judgment judgment = HistoryGate.judge(rewritten, raft, null);
    if (judgment.verdict() != Verdict.OTHER) {
      return judgment.verdict() != Verdict.UNKNOWN;
    }
    // A connector cannot count the replicas of other connectors that share its log.
    if (vote != null && state.owner() != null && !state.owner().shared()) {
      RestoreVote.Result result = vote.poll(System.nanoTime());
      if (result == RestoreVote.Result.ACCEPTED) {
        acceptedRestore = true;
        return true;
      }
      if (result == RestoreVote.Result.PENDING) {
        throw new UnansweredException(
            "waiting for all replicas to confirm that a restore has lost only heartbeats");
      }
    }
    if (store.write(RESTORED, state.markerRevision()) || store.isRefused()) {
      LOG.warn("The cluster of log {} was restored or wiped: {}", rsmId, judgment.reason());
    }
    // The write is conditional, so the next call reads whether it has succeeded.
    throw store.isRefused() ? failure() : new UnansweredException("recording a restore");
  }

  /**
   * Returns the failure of a replica that has no evidence, and has waited for the others in vain.
   */
  RsmException unknownHistory() {
    return RsmException.fatal(
        ("Log %s has missed revisions, and nothing shows whether its etcd cluster has compacted them"
                + " or was restored from a backup. Replication has stopped, so that the target keeps"
                + " its data. If the cluster was not restored, run picsou connect start --replace, or"
                + " set %s=snapshot until the log has resumed")
            .formatted(rsmId, EtcdConfig.ON_RESTORE));
  }

  private RsmException failure() {
    return RsmException.fatal(
        ("The etcd cluster of log %s was restored from a backup or wiped. Replication has stopped,"
                + " so that the target keeps the data that the source has lost. To keep that data,"
                + " promote the target with picsou connect failover --lost. To overwrite the target,"
                + " run picsou connect start --replace, which saves the data to a rescue file. For"
                + " connectors that you registered by hand, use picsou promote --lost, or set"
                + " %s=snapshot")
            .formatted(rsmId, EtcdConfig.ON_RESTORE));
  }
}
