package io.picsou.etcd.replication;

import static io.picsou.etcd.replication.RollbackReplica.KEYS;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.records.SinkCheckpoint;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.timeline.DivergedException;
import io.picsou.etcd.replication.timeline.HistoryGuard;
import io.picsou.rsm.etcd.EtcdRevision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A sink task in {@link RollbackModelTest}. It batches entries, and races with another task. */
final class RollbackSink {
  private final ModelClient etcd;
  private final HistoryGuard guard;
  private final List<Entry> pending = new ArrayList<>();
  private KeyValue checkpoint;
  private long generation;

  RollbackSink(ModelClient etcd) {
    this.etcd = etcd;
    this.guard = new HistoryGuard(etcd, KEYS);
    this.checkpoint = etcd.current(KEYS.checkpoint());
  }

  /** Accepts the next entry of a partition, or else the start of a later snapshot. */
  void poll(List<Entry> partition, boolean flushes) throws InterruptedException {
    long last =
        pending.isEmpty()
            ? SinkCheckpoint.sequence(checkpoint)
            : pending.get(pending.size() - 1).sequence();
    Entry next =
        partition.stream()
            .filter(
                each -> each.sequence() == last + 1 || (each.isStart() && each.sequence() > last))
            .findFirst()
            .orElse(null);
    try {
      guard.moveTo(checkpoint, generation);
      if (next != null && (pending.isEmpty() || !next.isStart())) {
        guard.add(next);
        pending.add(next);
      }
      if (flushes && !pending.isEmpty()) {
        flush();
      }
    } catch (DivergedException e) {
      guard.stop(checkpoint);
      reload(true);
    }
  }

  private void flush() {
    Map<ByteString, ByteString> changes = new LinkedHashMap<>();
    long last = SinkCheckpoint.sequence(checkpoint);
    for (Entry entry : pending) {
      if (SnapshotChunk.isChunk(entry.payload())) {
        SnapshotChunk chunk = SnapshotChunk.decode(entry.payload());
        changes.keySet().removeIf(chunk.keys()::contains);
        etcd.cluster().content(chunk.keys()).keySet().forEach(key -> changes.put(key, null));
        chunk.items().forEach(each -> changes.put(each.suffix(), each.value()));
        if (chunk.isLast() || entry.sequence() > last + 1) {
          changes.put(KEYS.state(), chunk.isLast() ? SinkKeys.COMPLETE : SinkKeys.INCOMPLETE);
        }
      } else {
        EtcdRevision.decode(entry.payload())
            .operations()
            .forEach(each -> changes.put(each.key(), each.value()));
      }
      last = entry.sequence();
    }
    TxnRequest.Builder write =
        Requests.compareAndPut(
                KEYS.checkpoint(), checkpoint.getModRevision(), SinkCheckpoint.encode(last))
            .addAllSuccess(guard.operations(last));
    changes.forEach((key, value) -> write.addSuccess(Requests.putOrDelete(key, value)));
    reload(!etcd.call("", write.build()).getSucceeded());
  }

  private void reload(boolean wasMoved) {
    generation += wasMoved ? 1 : 0;
    checkpoint = etcd.current(KEYS.checkpoint());
    pending.removeIf(each -> each.sequence() <= SinkCheckpoint.sequence(checkpoint));
  }
}
