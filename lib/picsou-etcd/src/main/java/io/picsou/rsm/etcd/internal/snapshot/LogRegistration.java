package io.picsou.rsm.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import io.picsou.rsm.etcd.internal.lease.LeaseSwitch;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the registration key of a log, {@code sources/NAME}, to the source cluster. The key
 * identifies the cluster as this log's source even after a restore, and its value is the {@link
 * LeaseSwitch}. Not thread-safe.
 */
public final class LogRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(LogRegistration.class);
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  private final SnapshotMarkerStore store;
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
  private long retryAtNanos = System.nanoTime();

  /**
   * Creates the registration without contacting etcd.
   *
   * @param setting the value of {@code etcd.leases}
   * @param resuming whether an earlier reader has already read entries of this log
   */
  LogRegistration(SnapshotMarkerStore store, String log, String setting, boolean resuming) {
    this.store = store;
    this.log = log;
    this.setting = setting;
    this.resuming = resuming;
  }

  /** Records a state that was just read from the cluster. */
  void onStateRead(SnapshotMarkerStore.State now) {
    state = now;
    if (allSourcesHaveLeases == null) {
      allSourcesHaveLeases =
          !resuming && now.registration().getVersion() == 0 && now.marker() == null;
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

  /** Applies an explicit setting without waiting for the cluster's next revision. */
  public void writeIfRequested() throws InterruptedException {
    if (!setting.equals(EtcdConfigDefinition.LEASES_AUTO)
        && state != null
        && (state.known() || !resuming)) {
      write();
    }
  }

  /**
   * Writes the key once, if it differs. Call it only when this is known to be the right cluster.
   */
  public void write() throws InterruptedException {
    if (written || System.nanoTime() - retryAtNanos < 0) {
      return;
    }
    try {
      if (state == null) {
        onStateRead(store.read());
      }
      ByteString value = desiredValue();
      if (value != null && !value.equals(state.registration().getValue())) {
        store.register(state, value, value.equals(LeaseSwitch.ON) && !allSourcesHaveLeases);
      }
      written = true;
    } catch (RsmException e) {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      state = null;
      written = !e.retriable();
      if (written && !setting.equals("false")) {
        LOG.info(
            "{}. Log {} has leases only if another source switches them on", e.getMessage(), log);
      }
    }
  }

  /** Returns the value that the key should have, or null to leave it unchanged. */
  private ByteString desiredValue() {
    if (!setting.equals(EtcdConfigDefinition.LEASES_AUTO)) {
      return setting.equals("true") ? LeaseSwitch.ON : LeaseSwitch.OFF;
    }
    if (state.registration().getVersion() > 0) {
      return null;
    }
    if (allSourcesHaveLeases) {
      return LeaseSwitch.ON;
    }
    return state.known() ? null : LeaseSwitch.OFF;
  }
}
