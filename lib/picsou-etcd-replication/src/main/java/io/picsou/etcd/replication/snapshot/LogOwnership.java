package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.SettingValues;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.SnapshotMarkerStore.State;

/**
 * Decides whether one reader may use the name of its log. All readers of a name share its keys in
 * the source cluster, so they must be replicas of one log.
 *
 * <p>A reader without an offset is a <em>newcomer</em>. The state of the name decides about it:
 *
 * <ul>
 *   <li>The name is free. The newcomer registers it, and its connector becomes the {@link
 *       LogOwner}.
 *   <li>The name has an owner. The newcomer must have the recorded settings, unless it is the
 *       owner's successor: it has the same connector name and base revision, and nobody reads the
 *       log any more.
 *   <li>The name has no owner, because an older release has begun the log. The newcomer must match
 *       the log's snapshot marker, and requests one if there is none.
 * </ul>
 *
 * <p>A reader with an offset is never refused. If it belongs to the owner, or if there is no owner,
 * it records its settings once. That is how the settings of a log change. Any other reader writes
 * nothing for as long as its settings conflict with the record.
 *
 * <p>This class performs no I/O. Not thread-safe.
 *
 * <p>It cannot detect a conflict with a log whose sources have never written any of their keys.
 */
final class LogOwnership {
  static final String OTHER_KEYS =
      "selects different keys (%s, %s)".formatted(EtcdConfig.INCLUDE, EtcdConfig.EXCLUDE);

  private final LogOwner own;
  private final String leases;
  private final boolean resumes;

  /** Whether this reader has registered the name, or has an offset. */
  private boolean established;

  /** Whether this reader may still replace the settings that its own connector has recorded. */
  private boolean mayReplace;

  /**
   * Creates the state of one reader.
   *
   * @param own the record that this reader would write as the owner
   * @param leases the value of {@code etcd.leases}
   * @param resumes whether an earlier reader has already read entries of this log
   */
  LogOwnership(LogOwner own, String leases, boolean resumes) {
    this.own = own;
    this.leases = leases;
    this.resumes = resumes;
    this.established = resumes;
    this.mayReplace = resumes;
  }

  /**
   * Returns how the log that has the name differs from this reader's, as the end of a sentence.
   * Returns null if this reader may write the log's keys.
   */
  String conflict(State state) {
    LogOwner owner = state.owner();
    if (owner == null) {
      return established ? null : conflictWithoutOwner(state);
    }
    if (replaces(owner)) {
      return null;
    }
    if (!owner.keys().equals(own.keys())) {
      return OTHER_KEYS;
    }
    // A reader with an offset has the numbering of the last snapshot, whatever its base was.
    if (!resumes && owner.baseRevision() != own.baseRevision()) {
      return has(EtcdConfig.BASE_REVISION, owner.baseRevision());
    }
    return owner.failsOnRestore() && !own.failsOnRestore()
        ? has(EtcdConfig.ON_RESTORE, "fail")
        : leaseConflict(state);
  }

  private String conflictWithoutOwner(State state) {
    if (state.markerValue().equals(RestoreGuard.RESTORED) && !own.failsOnRestore()) {
      return has(EtcdConfig.ON_RESTORE, "fail");
    }
    if (state.marker() != null) {
      SnapshotMarker marker = state.marker().marker();
      if (!marker.keys().equals(own.keys())) {
        return OTHER_KEYS;
      }
      // A renumbered log has a positive shift, which every reader adopts.
      if (marker.shift() < 0 && marker.shift() != -own.baseRevision()) {
        return has(EtcdConfig.BASE_REVISION, -marker.shift());
      }
    }
    return leaseConflict(state);
  }

  private String leaseConflict(State state) {
    if (leases.equals(SettingValues.LEASES_AUTO) || !state.isRegistered()) {
      return null;
    }
    ByteString value = state.registration().getValue();
    boolean on = value.equals(LeaseSwitch.ON);
    return on == leases.equals("true") ? null : has(EtcdConfig.LEASES, on);
  }

  private static String has(String setting, Object value) {
    return "has " + setting + "=" + value;
  }

  private boolean replaces(LogOwner owner) {
    return mayReplace && owner.connector().equals(own.connector());
  }

  /** Returns whether only a connector of this reader's name has read the log, with no restore. */
  boolean maySucceed(State state) {
    LogOwner owner = state.owner();
    return owner != null
        && !owner.shared()
        // With another numbering, a sink would skip the entries up to its checkpoint.
        && owner.baseRevision() == own.baseRevision()
        && !own.connector().isEmpty()
        && owner.connector().equals(own.connector())
        && !state.markerValue().equals(RestoreGuard.RESTORED);
  }

  /** Lets this reader replace the settings that its predecessor has recorded. */
  void succeed() {
    mayReplace = true;
  }

  /** Returns whether another log may have the name, and only a snapshot marker could show that. */
  boolean lacksEvidence(State state) {
    return !established
        && state.isRegistered()
        && state.owner() == null
        && state.marker() == null
        && !state.markerValue().equals(RestoreGuard.RESTORED);
  }

  /**
   * Returns the record to write, or null to leave the key as it is.
   *
   * @param registers whether the same transaction creates the registration key
   */
  LogOwner desired(State state, boolean registers) {
    LogOwner owner = state.owner();
    if (owner == null) {
      return registers || (established && state.isRegistered()) ? own : null;
    }
    boolean shared = owner.shared() || !owner.connector().equals(own.connector());
    LogOwner desired = (replaces(owner) ? own : owner).withShared(shared);
    return desired.equals(owner) ? null : desired;
  }

  /**
   * Records that the cluster has the {@link #desired} record.
   *
   * @param registered whether this reader has created the registration key
   */
  void onRecorded(boolean registered) {
    established |= registered;
    mayReplace = false;
  }
}
