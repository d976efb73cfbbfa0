package io.picsou.rsm.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdConfig;

/**
 * Implements {@code etcd.on.restore=fail}. It stops a log whose cluster was restored from a backup
 * or wiped, because a snapshot of that cluster would delete the lost data from the target too.
 *
 * <p>A reader recognizes a restore by the last revision that it has read. Once etcd has compacted
 * that revision, a restore looks like any other gap. The guard therefore records the restore in the
 * cluster, by writing {@code restored} to the log's snapshot marker. This also stops the replicas
 * that had not read the lost revisions. A wiped cluster needs no record, because it lacks the log's
 * keys altogether.
 *
 * <p>With {@code etcd.on.restore=snapshot}, no check fails, and {@code restored} requests a
 * snapshot like any other value that is not a marker. Not thread-safe.
 */
public final class RestoreGuard {
  /** The value of the snapshot marker key that records a restore. */
  public static final ByteString RESTORED = ByteString.copyFromUtf8("restored");

  private final SnapshotMarkerStore store;
  private final String rsmId;
  private final boolean enabled;

  RestoreGuard(SnapshotMarkerStore store, String rsmId, boolean enabled) {
    this.store = store;
    this.rsmId = rsmId;
    this.enabled = enabled;
  }

  /** Fails if a value of the marker key records a restore. The value may be null. */
  void checkMarker(ByteString value) {
    if (enabled && RESTORED.equals(value)) {
      throw failure();
    }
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
   * Fails unless a snapshot may replace the history that the reader has missed. After a retriable
   * exception, repeat the call.
   *
   * @param historyRewritten whether the reader has seen that revisions it had read are gone
   * @param hasEntries whether entries of this log have been read before
   * @param lastRevision the revision of the last of those entries
   */
  public void checkBeforeSnapshot(boolean historyRewritten, boolean hasEntries, long lastRevision)
      throws InterruptedException {
    if (!enabled) {
      return;
    }
    SnapshotMarkerStore.State state = store.read();
    checkMarker(state.markerValue());
    if (isWiped(state, hasEntries)) {
      throw failure();
    }
    if (historyRewritten || (hasEntries && state.revision() < lastRevision)) {
      store.write(RESTORED, state.markerRevision());
      // The write is conditional, so the next call reads whether it has succeeded.
      throw store.isRefused() ? failure() : new UnansweredException("recording a restore");
    }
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
