package io.picsou.etcd.replication.capture;

import io.grpc.StatusRuntimeException;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.watch.Connection;
import java.util.List;

/**
 * Proves that the captured keys are still those that were delivered, when a compaction or a restore
 * has removed revisions of other keys, such as heartbeats. Not thread-safe.
 */
final class IdleKeys {

  private final Connection connection;
  private final KeyIntervals keys;

  /** The digest since the last change, or null. */
  private KeyDigest digest;

  /** A stored digest may be outdated, so each stream computes its own. */
  private boolean computed;

  private KeyDigest.Scan scan;

  /** Takes the stored position and digest, each of which may be null. */
  IdleKeys(Connection connection, KeyIntervals keys, Position position, KeyDigest stored) {
    this.connection = connection;
    this.keys = keys;
    // An offset without a cluster ID is the user's choice.
    boolean applies =
        stored != null
            && position != null
            && position.clusterId() != null
            && position.snapshot() == null
            && !stored.isOutdated(keys, position.lastChange())
            && lastChange(position) <= stored.revision()
            && stored.revision() <= position.completed();
    this.digest = applies ? stored : null;
  }

  private static long lastChange(Position position) {
    return position.lastChange() == null ? 0 : position.lastChange().revision();
  }

  KeyDigest digest() {
    return digest;
  }

  void onChange() {
    digest = null;
    computed = false;
    scan = null;
  }

  /** Reads a page for the digest, if one is needed. Returns whether more remain. */
  boolean advance(Position position) throws InterruptedException {
    if (computed || position.snapshot() != null || position.index() != Position.WHOLE) {
      return false;
    }
    if (scan == null) {
      scan = new KeyDigest.Scan(connection, keys, position.lastChange(), position.revision());
    }
    try {
      KeyDigest result = scan.next();
      if (result == null) {
        return true;
      }
      digest =
          digest != null && digest.hash() == result.hash()
              ? new KeyDigest(digest.revision(), result.hash(), result.basis())
              : result;
      computed = true;
    } catch (StatusRuntimeException e) {
      // The watch does not depend on the digest, and a later call starts again.
    }
    scan = null;
    return false;
  }

  /** Returns whether the keys at a revision are proven to be those at the position. */
  boolean areSameAt(long revision, Position position) throws InterruptedException {
    if (digest == null || revision < lastChange(position)) {
      return false;
    }
    KeyDigest.Scan check = new KeyDigest.Scan(connection, keys, position.lastChange(), revision);
    KeyDigest actual = check.next();
    while (actual == null) {
      actual = check.next();
    }
    return actual.hash() == digest.hash();
  }

  /**
   * Returns where a new watch must start. That is before the position if a restore has lost only
   * revisions of other keys, because etcd uses their numbers again.
   *
   * @throws HistoryUnavailableException if the keys contradict the digest, and no revision has it
   */
  Position resumeFrom(Position position, long clusterRevision) throws InterruptedException {
    scan = null;
    long latest = Math.min(position.completed(), clusterRevision);
    if (digest == null || position.completed() == lastChange(position)) {
      return position;
    }
    for (long revision :
        List.of(latest, Math.min(latest, digest.revision()), lastChange(position))) {
      if (revision > 0
          && revision <= latest
          && !connection.isCompactedAfter(revision)
          && areSameAt(revision, position)) {
        digest =
            new KeyDigest(Math.min(revision, digest.revision()), digest.hash(), digest.basis());
        return revision == position.completed() ? position : position.at(revision, Position.WHOLE);
      }
    }
    if (latest == position.completed() && !connection.isCompactedAfter(latest)) {
      throw HistoryCheck.restored(
          "its keys at revision "
              + latest
              + " are not those that were read"
              + (computed
                  ? ""
                  : ". If you have only edited the offsets, remove their field digests"));
    }
    return position;
  }
}
