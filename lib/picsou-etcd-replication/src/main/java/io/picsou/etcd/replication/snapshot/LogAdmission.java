package io.picsou.etcd.replication.snapshot;

import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import java.time.Duration;

/**
 * Holds back a reader without an offset until {@link LogOwnership} has shown that it cannot disturb
 * another log of the same name. Not thread-safe.
 */
public final class LogAdmission {
  /**
   * How long the reader waits for the log's other sources. They may be about to record changed
   * settings, or to answer a request for a snapshot.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final SnapshotMarkerStore store;
  private final LogOwnership ownership;
  private final boolean takesSnapshots;
  private final long timeoutNanos;
  private boolean admitted;

  /** Whether this reader has asked if a connector of its own name still reads the log. */
  private boolean challenged;

  private Long waitingSinceNanos;
  private String outage;

  LogAdmission(
      EtcdConfig config, SnapshotMarkerStore store, LogOwnership ownership, boolean resumes) {
    this.store = store;
    this.ownership = ownership;
    this.takesSnapshots = config.snapshotsEnabled();
    this.timeoutNanos =
        Math.min(TIMEOUT.toNanos(), config.getDuration(EtcdConfig.UNREACHABLE_TIMEOUT).toNanos());
    this.admitted = resumes;
  }

  public boolean isAdmitted() {
    return admitted;
  }

  /** Returns what the last {@link #check} is waiting for, or null if that is only the member. */
  public String outage() {
    return outage;
  }

  /**
   * Checks the name once. Repeat the call until the reader {@link #isAdmitted}.
   *
   * @throws RsmException if the name belongs to another log
   */
  public void check() throws InterruptedException {
    outage = null;
    SnapshotMarkerStore.State state = store.tryRead();
    if (state == null) {
      return;
    }
    RsmException conflict = store.conflict();
    if (conflict != null) {
      boolean successor = ownership.maySucceed(state);
      if (hasTimedOut()) {
        if (!successor || !challenged || state.marker() != null) {
          throw conflict;
        }
        ownership.succeed();
      } else if (successor && !challenged) {
        challenged = store.challenge(state);
      }
      outage = conflict.getMessage();
    } else if (takesSnapshots && ownership.lacksEvidence(state) && awaitsMarker(state)) {
      outage = store.outage();
    } else {
      admitted = true;
    }
  }

  /** Requests a snapshot. A log that does not answer is not running, and gives up its name. */
  private boolean awaitsMarker(SnapshotMarkerStore.State state) throws InterruptedException {
    if (state.markerRevision() == 0 && !store.requestSnapshot(state)) {
      return !store.isRefused(); // A reader that may not write cannot disturb anybody.
    }
    return !hasTimedOut();
  }

  private boolean hasTimedOut() {
    long now = System.nanoTime();
    if (waitingSinceNanos == null) {
      waitingSinceNanos = now;
    }
    return now - waitingSinceNanos > timeoutNanos;
  }
}
