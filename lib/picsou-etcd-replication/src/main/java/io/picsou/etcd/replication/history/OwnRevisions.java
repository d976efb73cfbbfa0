package io.picsou.etcd.replication.history;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides which revisions are Picsou's own. {@link Heartbeats} and paced snapshots continue for
 * hours after the clients have stopped, so they must not count as clients' writes, neither in a
 * primary nor in its standby. Stateless.
 */
public final class OwnRevisions {
  private OwnRevisions() {}

  /** Returns whether a revision of a primary is a heartbeat, or has only routine writes. */
  static boolean isOwn(RevisionEvents revision, ReservedKeys reserved) {
    return isHeartbeat(revision, reserved)
        || revision.events().stream().allMatch(each -> isRoutine(each.getKv(), reserved));
  }

  static boolean isHeartbeat(RevisionEvents revision, ReservedKeys reserved) {
    return Heartbeats.isHeartbeat(
        Lists.transform(revision.events(), each -> each.getKv().getKey()), reserved);
  }

  /**
   * Returns whether a write belongs to a paced snapshot, or is metadata that the next snapshot
   * publishes again.
   */
  static boolean isRoutine(KeyValue written, ReservedKeys reserved) {
    ByteString key = written.getKey();
    if (!key.startsWith(reserved.logs())) {
      return false;
    }
    SinkKeys anyLog = new SinkKeys(reserved.logs().toStringUtf8(), "");
    if (key.startsWith(anyLog.snapshotMarker())) {
      return written.getValue().equals(SnapshotMarker.BEGIN_PACED)
          || SnapshotMarker.find(written.getValue()).filter(SnapshotMarker::isPaced).isPresent();
    }
    return Stream.of(anyLog.ttls(), anyLog.databaseSize(), anyLog.snapshotInterval())
        .anyMatch(key::startsWith);
  }

  /**
   * Returns a number that changes with each transaction of a sink, unless that applies a heartbeat
   * or a part of a paced snapshot. Each of those writes one further key with the checkpoint, so the
   * versions of the keys count them.
   *
   * @param timeKey the key in which the sink stores heartbeats
   * @return nothing if the standby was compacted meanwhile
   */
  public static OptionalLong countOtherWrites(EtcdCaller standby, SinkKeys keys, ByteString timeKey)
      throws InterruptedException {
    String what = "reading the state of the copy";
    RangeResponse checkpoint =
        standby.range(what, RangeRequest.newBuilder().setKey(keys.checkpoint()).build());
    long revision = checkpoint.getHeader().getRevision();
    try {
      return OptionalLong.of(
          Requests.firstKey(checkpoint).getVersion()
              - standby.get(what, keys.unchanged(), revision).getVersion()
              - standby.get(what, timeKey, revision).getVersion());
    } catch (HistoryUnavailableException e) {
      return OptionalLong.empty();
    }
  }
}
