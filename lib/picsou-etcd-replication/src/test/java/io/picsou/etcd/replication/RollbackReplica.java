package io.picsou.etcd.replication;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.RevisionSequencer;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.snapshot.SnapshotChunkBuilder;
import io.picsou.etcd.replication.snapshot.SnapshotSelector;
import io.picsou.etcd.replication.timeline.AnchorWriter;
import io.picsou.etcd.replication.timeline.HistoryProver;
import io.picsou.etcd.replication.timeline.TimelineStore;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A source task and its partition in {@link RollbackModelTest}. It ignores the Raft log and the
 * digest in its offset, so that only the standby can notice a rollback.
 */
final class RollbackReplica {
  static final EtcdConfig CONFIG =
      ReaderRun.config("a:1", EtcdConfig.FORWARD_APPLIED, "true", EtcdConfig.EXCLUDE, "k0");
  static final SinkKeys KEYS = new SinkKeys(CONFIG.appliedPrefix(), "a");
  static final KeyIntervals REPLICATED =
      CONFIG.replicatedKeys().without(ByteString.copyFromUtf8(CONFIG.appliedPrefix()));
  private static final int CHUNK_BYTES = 12;

  List<Entry> topic = new ArrayList<>();
  EtcdOffset committed = EtcdOffset.START;

  private final ModelClient etcd;
  private final Random random;
  private RevisionSequencer sequencer;
  private SnapshotSelector selector;
  private HistoryProver prover;
  private AnchorWriter anchors;
  private long connection;
  private boolean lost;
  private boolean joins;
  private TxnRequest nextMarker;

  RollbackReplica(ModelClient etcd, Random random) {
    this.etcd = etcd;
    this.random = random;
    restart();
  }

  void restart() {
    TimelineStore store = new TimelineStore(etcd, KEYS, CONFIG.replicatedKeys());
    sequencer = new RevisionSequencer(CONFIG, "a", committed);
    selector = new SnapshotSelector(REPLICATED.digest(), CHUNK_BYTES);
    prover = new HistoryProver(store, true, () -> connection, () -> etcd);
    anchors = new AnchorWriter(store, prover, random::nextInt);
    lost = false;
    joins = false;
    reconnect();
  }

  void reconnect() {
    connection++;
    nextMarker = null;
    lost |= joins;
  }

  void commit() {
    if (!joins && sequencer.lastSequence() > 0) {
      committed = sequencer.offset("c");
    }
  }

  void anchor() throws InterruptedException {
    TxnRequest write = anchors.advance(etcd);
    if (write != null) {
      etcd.call("", write);
    }
  }

  void findWitnesses() throws InterruptedException {
    anchors.renumber(0, false);
  }

  /** Begins a periodic snapshot, if the replica has read everything. */
  void beginSnapshot() {
    if (!lost
        && !joins
        && sequencer.last().revision() == etcd.cluster().revision()
        && hasCurrentShift()) {
      etcd.call(
          "",
          mark(SnapshotMarker.first(
                  sequencer.shift(), SnapshotSpeed.full(CHUNK_BYTES), REPLICATED.digest()))
              .build());
    }
  }

  /** A real task fails at its start if the cluster has another numbering than its offset. */
  private boolean hasCurrentShift() {
    KeyValue marker = etcd.cluster().get(KEYS.snapshotMarker(), sequencer.last().revision());
    return sequencer.shift()
        == (marker == null ? -1 : SnapshotMarker.parse(marker.getValue()).shift());
  }

  private TxnRequest.Builder mark(SnapshotMarker marker) {
    return Requests.compareAndPut(
        KEYS.snapshotMarker(),
        etcd.current(KEYS.snapshotMarker()).getModRevision(),
        marker.value());
  }

  void step(long micros) throws InterruptedException {
    try {
      if (lost) {
        seek(micros);
      } else if (nextMarker != null && random.nextBoolean()) {
        etcd.call("", nextMarker);
        nextMarker = null;
      } else if (sequencer.last().revision() < etcd.cluster().revision()) {
        read(etcd.next(sequencer.last(), Duration.ZERO).get(0));
      }
    } catch (HistoryUnavailableException e) {
      lost = true;
      reconnect();
    } catch (UnansweredException e) {
      step(micros); // The machine was too slow for one time slice.
    }
  }

  private void seek(long micros) throws InterruptedException {
    KeyValue stored = etcd.current(KEYS.snapshotMarker());
    SnapshotSelector.Found found =
        stored.getVersion() == 0
            ? null
            : new SnapshotSelector.Found(
                SnapshotMarker.parse(stored.getValue()), stored.getModRevision());
    selector.onShiftSeen(sequencer.shift());
    SnapshotSelector.Step step =
        selector.next(found, etcd.cluster().revision(), sequencer.lastSequence(), micros);
    if (step.begin() != null) {
      TxnRequest anchor = anchors.renumber(step.begin().shift(), false);
      // While etcd refuses the marker, clients change the witnesses, and other replicas read on.
      if (random.nextInt(4) == 0) {
        etcd.call("", mark(step.begin()).mergeFrom(anchor).build());
      }
    } else if (step.join() > 0) {
      sequencer.skipTo(step.join());
      lost = false;
      joins = true;
    }
  }

  private void read(RevisionEvents revision) throws InterruptedException {
    if (!joins && !hasCurrentShift()) {
      throw new HistoryUnavailableException("renumbered", "renumbered");
    }
    KeyValue written = revision.events().get(0).getKv();
    if (!written.getKey().equals(KEYS.snapshotMarker())) {
      prover.prepare(revision, sequencer.shift(), false);
      topic.add(prover.stamp(sequencer.next(revision)));
      return;
    }
    long number = revision.revision();
    SnapshotMarker marker = SnapshotMarker.parse(written.getValue());
    prover.prepare(revision, marker.shift(), marker.isFirst());
    SnapshotChunk chunk =
        marker.isEnd()
            ? null
            : new SnapshotChunkBuilder(
                    REPLICATED, marker, 0, keys -> etcd.cluster().pages(keys, number, 3))
                .build();
    topic.add(prover.stamp(sequencer.next(revision, marker, chunk, false)));
    joins = false;
    nextMarker =
        chunk == null
            ? null
            : Requests.compareAndPut(
                    KEYS.snapshotMarker(), number, marker.next(number, chunk).value())
                .build();
  }
}
