package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.common.Timer;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the registration key of a log, {@code sources/NAME}, to the source cluster. The key
 * identifies the cluster as this log's source even after a restore, and its value is the {@link
 * LeaseSwitch}. The same transaction records the {@link LogOwner}. Not thread-safe.
 */
public final class LogRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(LogRegistration.class);

  /** How often one call tries to write while other replicas change the keys. */
  private static final int ATTEMPTS = 3;

  private final SnapshotMarkerStore store;
  private final LogOwnership ownership;
  private final String log;
  private final String setting;
  private final boolean resuming;

  /** The last known state of the cluster, or null if it must be read. */
  private SnapshotMarkerStore.State state;

  /**
   * Whether it is certain that no source of a release without leases reads this log. Null until the
   * cluster has responded.
   */
  private Boolean allSourcesHaveLeases;

  private boolean written;
  private boolean ownerDenied;

  /** Whether the prefixes have changed, and no snapshot would copy their existing keys. */
  private boolean lacksSnapshot;

  private final Timer retry = Timer.expired(Duration.ofSeconds(5));

  /**
   * Creates the registration without contacting etcd.
   *
   * @param setting the value of {@code etcd.leases}
   * @param resuming whether an earlier reader has already read entries of this log
   */
  LogRegistration(
      SnapshotMarkerStore store,
      LogOwnership ownership,
      String log,
      String setting,
      boolean resuming) {
    this.ownership = ownership;
    this.store = store;
    this.log = log;
    this.setting = setting;
    this.resuming = resuming;
  }

  /** Records a state that was just read from the cluster. */
  void onStateRead(SnapshotMarkerStore.State now) {
    state = now;
    if (allSourcesHaveLeases == null) {
      allSourcesHaveLeases = !resuming && !now.isRegistered() && now.marker() == null;
    }
  }

  /** The cluster may have been wiped. If the log had leases, it keeps them. */
  public void onHistoryLost(boolean hadLeases) {
    if (hadLeases && !setting.equals("false")) {
      allSourcesHaveLeases = true;
      written = false;
      state = null;
    }
  }

  /** Applies explicit or changed settings without waiting for the cluster's next revision. */
  public void writeIfRequested() throws InterruptedException {
    boolean explicit = !setting.equals(SettingValues.LEASES_AUTO);
    if (state != null && (resuming ? state.known() : explicit)) {
      write();
    }
  }

  /**
   * Writes the keys once, if they differ. Call it only when this is known to be the right cluster.
   *
   * @throws RsmException if this reader is new, and another log was faster to take the name
   */
  public void write() throws InterruptedException {
    if (written || !retry.isExpired()) {
      return;
    }
    try {
      for (int i = 0; i < ATTEMPTS && !written; i++) {
        written = tryWrite();
      }
    } catch (RsmException e) {
      retry.reset();
      state = null;
      written = !e.retriable();
      if (written && !setting.equals("false")) {
        LOG.info(
            "{}. Log {} has leases only if another source switches them on", e.getMessage(), log);
      }
    }
    if (lacksSnapshot) {
      throw RsmException.fatal(
          ("Log %s has other prefixes than before, and only a snapshot copies their existing"
                  + " keys. This source may not start one, because the log has several connectors,"
                  + " or begins after a base revision. Stop all its sources, give them the same"
                  + " prefixes, request a snapshot as docs/connectors/etcd.md#snapshots describes, and start them again")
              .formatted(log));
    }
    RsmException conflict = store.conflict();
    if (written && conflict != null) {
      if (!resuming) {
        throw conflict;
      }
      LOG.warn("{}. Until then, this source starts no snapshot", conflict.getMessage());
    }
  }

  /** Returns false if the attempt must be repeated. */
  private boolean tryWrite() throws InterruptedException {
    if (state == null) {
      onStateRead(store.read());
    }
    boolean conflicts = ownership.conflict(state) != null;
    if (conflicts && !resuming) {
      return true;
    }
    ByteString value = conflicts ? null : desiredValue();
    if (state.registration().getValue().equals(value)) {
      value = null;
    }
    boolean registers = value != null && !state.isRegistered();
    LogOwner owner = ownerDenied ? null : ownership.desired(state, registers);
    boolean stopsOldSources = LeaseSwitch.ON.equals(value) && !allSourcesHaveLeases;
    boolean changesKeys =
        owner != null && state.owner() != null && !owner.keys().equals(state.owner().keys());
    ByteString request = null;
    if (stopsOldSources) {
      request = SnapshotMarker.BEGIN_WITH_LEASES;
    } else if (changesKeys && mayCopyAddedKeys(owner)) {
      request = SnapshotMarker.request(SnapshotMarker.shiftIn(state.markerValue()));
    } else if (changesKeys && (state.markerValue().isEmpty() || state.marker() != null)) {
      lacksSnapshot = true;
      return true;
    }
    try {
      if ((value != null || owner != null) && !store.register(state, value, request, owner)) {
        state = null;
        return false;
      }
    } catch (RsmException e) {
      if (owner == null || !Requests.isDenied(e)) {
        throw e;
      }
      ownerDenied = true; // The user's permissions may name single keys.
      return false;
    }
    if (!ownerDenied) {
      ownership.onRecorded(registers);
    }
    return true;
  }

  /**
   * Other connectors of the log would fail at a snapshot of the new prefixes. A log with a base
   * revision and without any snapshot is meant to leave out the existing keys.
   */
  private boolean mayCopyAddedKeys(LogOwner owner) {
    return !owner.shared()
        && !state.markerValue().equals(RestoreGuard.RESTORED)
        && (owner.baseRevision() == 1 || state.markerRevision() > 0);
  }

  /** Returns whether {@link #write} has nothing left to do. */
  boolean isWritten() {
    return written;
  }

  /** Returns the value that the key should have, or null to leave it unchanged. */
  private ByteString desiredValue() {
    if (!setting.equals(SettingValues.LEASES_AUTO)) {
      return setting.equals("true") ? LeaseSwitch.ON : LeaseSwitch.OFF;
    }
    if (state.isRegistered()) {
      return null;
    }
    if (allSourcesHaveLeases) {
      return LeaseSwitch.ON;
    }
    return state.known() ? null : LeaseSwitch.OFF;
  }
}
