package io.picsou.rsm.etcd.internal.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.internal.config.EtcdConfigDefinition;
import io.picsou.rsm.etcd.internal.lease.LeaseSwitch;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the key with a log's name into the source cluster. By that key a restored cluster is
 * recognised, and its value is the {@link LeaseSwitch}. Not thread-safe.
 */
public final class LogRegistration {
  private static final Logger LOG = LoggerFactory.getLogger(LogRegistration.class);
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  private final SnapshotMarkerStore marks;
  private final String log;
  private final String setting;
  private final boolean resumes;

  /** What the cluster had; null if it has to be read. */
  private SnapshotMarkerStore.Seen seen;

  /** Whether no source without leases can be running; null until the cluster has answered. */
  private Boolean allSourcesHaveLeases;

  private boolean written;
  private long retryAtNanos = System.nanoTime();

  /**
   * @param setting the value of {@code etcd.leases}
   * @param resumes whether entries were read before this reader
   */
  LogRegistration(SnapshotMarkerStore marks, String log, String setting, boolean resumes) {
    this.marks = marks;
    this.log = log;
    this.setting = setting;
    this.resumes = resumes;
  }

  /** Takes what was just read from the cluster. */
  void saw(SnapshotMarkerStore.Seen now) {
    seen = now;
    if (allSourcesHaveLeases == null) {
      allSourcesHaveLeases = !resumes && now.name().getVersion() == 0 && now.marker() == null;
    }
  }

  /** The cluster may have been wiped. If the log had leases, it keeps them. */
  public void lostHistory(boolean hadLeases) {
    if (hadLeases && !setting.equals("false")) {
      allSourcesHaveLeases = true;
      written = false;
      seen = null;
    }
  }

  /** Applies an explicit setting without waiting for the cluster's next revision. */
  public void writeIfRequested() throws InterruptedException {
    if (!setting.equals(EtcdConfigDefinition.LEASES_AUTO)
        && seen != null
        && (seen.known() || !resumes)) {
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
      if (seen == null) {
        saw(marks.read());
      }
      ByteString value = wanted();
      if (value != null && !value.equals(seen.name().getValue())) {
        marks.name(seen, value, value.equals(LeaseSwitch.ON) && !allSourcesHaveLeases);
      }
      written = true;
    } catch (RsmException e) {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      seen = null;
      written = !e.retriable();
      if (written && !setting.equals("false")) {
        LOG.info(
            "{}. Log {} has leases only if another source switches them on", e.getMessage(), log);
      }
    }
  }

  /** Null if the key stays as it is. */
  private ByteString wanted() {
    if (!setting.equals(EtcdConfigDefinition.LEASES_AUTO)) {
      return setting.equals("true") ? LeaseSwitch.ON : LeaseSwitch.OFF;
    }
    if (seen.name().getVersion() > 0) {
      return null;
    }
    if (allSourcesHaveLeases) {
      return LeaseSwitch.ON;
    }
    return seen.known() ? null : LeaseSwitch.OFF;
  }
}
