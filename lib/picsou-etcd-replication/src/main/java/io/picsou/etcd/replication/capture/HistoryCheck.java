package io.picsou.etcd.replication.capture;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.watch.Connection;

/**
 * Checks by reads of single keys whether a cluster still has the history that was delivered.
 *
 * @param probeKey any key that the user may read
 */
record HistoryCheck(Connection connection, ByteString probeKey) {
  /**
   * Returns the cluster's current header. The read is linearizable, so the member is up to date.
   */
  ResponseHeader current() {
    return connection.range(probe().build()).getHeader();
  }

  private RangeRequest.Builder probe() {
    return RangeRequest.newBuilder().setKey(probeKey).setCountOnly(true);
  }

  /**
   * Checks that the cluster continues from a position.
   *
   * @throws HistoryUnavailableException if it was restored or wiped
   */
  void verify(Position position, ResponseHeader current) {
    if (current.getRevision() < position.revision()) {
      throw restored(
          "it is at revision %s, but was read up to revision %s"
              .formatted(current.getRevision(), position.revision()));
    }
    ChangeChecksum last = position.lastChange();
    // A user may have set the offset's revision to before that change.
    if (last != null && last.revision() <= position.revision() && !has(last, position)) {
      throw restored(
          "it lacks the change of key %s that was read at revision %s"
              .formatted(KeyText.of(last.key()), last.revision()));
    }
  }

  static void verifyCluster(Position position, ResponseHeader header) {
    String actual = clusterId(header);
    if (position.clusterId() != null && !position.clusterId().equals(actual)) {
      String reason =
          "etcd has the cluster ID %s instead of %s, so it is another cluster, or it was %s"
              .formatted(actual, position.clusterId(), HistoryUnavailableException.REWRITTEN);
      throw new HistoryUnavailableException(reason, reason, false);
    }
  }

  static String clusterId(ResponseHeader header) {
    return Long.toHexString(header.getClusterId());
  }

  private boolean has(ChangeChecksum change, Position position) {
    KeyValue then = read(change.key(), change.revision());
    if (then == null) {
      // No later change was delivered, so the key must have the same state at the position. If that
      // is compacted too, the watch reports it.
      KeyValue later = read(change.key(), position.completed());
      return later == null || change.matches(later);
    }
    KeyValue deleted = change.isDeletion() ? read(change.key(), change.revision() - 1) : null;
    return change.matches(then) && (deleted == null || deleted.getVersion() > 0);
  }

  /** Returns a key with version 0 if it is absent, and null if the revision is compacted. */
  private KeyValue read(ByteString key, long revision) {
    RangeResponse response =
        connection.range(RangeRequest.newBuilder().setKey(key).setRevision(revision).build());
    return response == null ? null : Requests.firstKey(response);
  }

  static HistoryUnavailableException restored(String evidence) {
    return new HistoryUnavailableException(
        HistoryUnavailableException.REWRITTEN,
        "etcd was " + HistoryUnavailableException.REWRITTEN + ": " + evidence);
  }
}
