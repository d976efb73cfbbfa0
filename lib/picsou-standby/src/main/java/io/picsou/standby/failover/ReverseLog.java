package io.picsou.standby.failover;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RequestOp;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.lease.LeaseSwitch;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.snapshot.LogNameStore;
import io.picsou.etcd.replication.snapshot.LogOwner;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The log from a new primary back to the old one. The transaction that ends a planned switch
 * registers it, as its source connector would. Every write of a client thus becomes an entry with
 * its lease, although the connector starts later.
 *
 * @param standby the old primary, with the name and the keys of this log
 * @param connector the name of the source connector
 * @param hasNewName whether the name was chosen because no log had it
 */
public record ReverseLog(
    Site standby, String connector, boolean failsOnRestore, boolean hasLeases, boolean hasNewName) {
  /**
   * Returns the conditions under which the log may take its name. A separate reservation would
   * outlast an interrupted promotion, whose repetition would then choose another name.
   */
  List<Compare> conditions() {
    return hasNewName ? LogNameStore.whileFree(standby.sinkKeys()) : List.of();
  }

  /** Returns the operation that ends an earlier log of this name. A source must not read it. */
  RequestOp clearOperation() {
    return Requests.delete(standby.sinkKeys().sourceName());
  }

  /** Returns the operations that register the log, and request its first snapshot. */
  List<RequestOp> beginOperations(long baseRevision) {
    return initialKeys(baseRevision).entrySet().stream()
        .map(each -> Requests.put(each.getKey(), each.getValue()))
        .toList();
  }

  private Map<ByteString, ByteString> initialKeys(long baseRevision) {
    SinkKeys keys = standby.sinkKeys();
    LogOwner owner =
        new LogOwner(
            connector,
            standby.replicatedKeys().digest(),
            baseRevision,
            failsOnRestore,
            /* shared= */ false);
    return Map.of(
        keys.sourceName(),
        hasLeases ? LeaseSwitch.ON : LeaseSwitch.OFF,
        keys.owner(),
        owner.value(),
        keys.snapshotMarker(),
        SnapshotMarker.BEGIN_PACED);
  }

  /** Returns the start of the log, if it was begun with these settings and was never read. */
  public Optional<Replication.Continuation> find(EtcdCaller primary, long baseRevision)
      throws InterruptedException {
    long begunAt = 0;
    for (Map.Entry<ByteString, ByteString> expected : initialKeys(baseRevision).entrySet()) {
      KeyValue stored =
          Requests.ifAllowed(
              () -> primary.get("reading the start of the log", expected.getKey(), 0));
      if (stored == null
          || !matches(stored.getValue(), expected.getValue())
          || (begunAt > 0 && stored.getModRevision() != begunAt)) {
        return Optional.empty();
      }
      begunAt = stored.getModRevision();
    }
    return Optional.of(
        new Replication.Continuation(
            begunAt, SinkCheckpoint.encode(begunAt - baseRevision), hasLeases));
  }

  private static boolean matches(ByteString stored, ByteString expected) {
    return expected.equals(SnapshotMarker.BEGIN_PACED)
        ? SnapshotMarker.isRequestOfSwitch(stored)
        : stored.equals(expected);
  }
}
