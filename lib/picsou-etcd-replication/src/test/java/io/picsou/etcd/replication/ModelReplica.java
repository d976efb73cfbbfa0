package io.picsou.etcd.replication;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.replication.read.EtcdOffset;
import io.picsou.etcd.replication.read.RevisionSequencer;
import io.picsou.etcd.replication.records.SnapshotChunk;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.records.SnapshotSpeed;
import io.picsou.etcd.replication.snapshot.SnapshotChunkBuilder;
import io.picsou.etcd.replication.snapshot.SnapshotSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A replica that reads the model of a cluster, step by step, as {@link EtcdLogReader} does. */
final class ModelReplica {
  static final ByteString MARKER = ByteString.copyFromUtf8("picsou/applied/snapshot/a");

  private static final int PART_BYTES = 200;

  final List<Entry> log = new ArrayList<>();
  private final EtcdConfig config;
  private final KeyIntervals replicatedKeys;
  private final ModelSource source;
  private final Random random;
  private RevisionSequencer revisions;
  private SnapshotSelector rounds;
  private EtcdOffset offset = EtcdOffset.START;
  private boolean lost;
  private boolean resumed;
  private SnapshotMarker next;
  private long expectedMarkerRevision;

  ModelReplica(EtcdConfig config, KeyIntervals replicatedKeys, ModelSource source, Random random) {
    this.config = config;
    this.replicatedKeys = replicatedKeys;
    this.source = source;
    this.random = random;
    restart();
  }

  /** Restarts from the stored offset. */
  void restart() {
    revisions = new RevisionSequencer(config, "a", offset);
    rounds = new SnapshotSelector(replicatedKeys.digest(), PART_BYTES);
    lost = false;
    next = null;
    resumed = false;
  }

  /** Whether it has read everything, and no snapshot is under way. */
  boolean isDone() {
    return !lost && resumed && next == null && revisions.last().revision() == source.revision();
  }

  /** Reads a revision, writes a marker, or looks for a snapshot to resume from. */
  void step(long micros) {
    try {
      if (lost) {
        seekToSnapshot(micros);
      } else if (next != null && random.nextBoolean()) {
        write(next, expectedMarkerRevision);
        next = null;
      } else {
        read();
      }
    } catch (HistoryUnavailableException e) {
      lost = true;
      next = null;
    }
  }

  private void seekToSnapshot(long micros) {
    KeyValue found = source.get(MARKER);
    SnapshotSelector.Found marker =
        found == null
            ? null
            : new SnapshotSelector.Found(
                SnapshotMarker.parse(found.getValue()), found.getModRevision());
    SnapshotSelector.Step step =
        rounds.next(marker, source.revision(), revisions.lastSequence(), micros);
    if (step.begin() != null) {
      write(step.begin(), marker == null ? 0 : marker.revision());
    }
    if (step.join() > 0) {
      revisions.skipTo(step.join());
      lost = false;
    }
  }

  private void write(SnapshotMarker marker, long expectedRevision) {
    KeyValue now = source.get(MARKER);
    if ((now == null ? 0 : now.getModRevision()) == expectedRevision) {
      source.write(Map.of(MARKER, marker.value()));
    }
  }

  private void read() {
    LastRevision last = revisions.last();
    if (!resumed) {
      resume(last.revision());
    }
    if (source.compacted() > last.revision() || source.revision() < last.revision()) {
      throw new HistoryUnavailableException("gone", "gone");
    }
    List<RevisionEvents> seen = source.watch(last.revision());
    if (!last.continuedBy(seen)) {
      throw new HistoryUnavailableException("changed", "changed");
    }
    for (RevisionEvents each : seen) {
      if (each.revision() > last.revision()) {
        accept(each);
        return;
      }
    }
  }

  /** Starts a periodic snapshot, although no history is missing. */
  void beginRegularly() {
    if (!lost && resumed && next == null) {
      next =
          SnapshotMarker.first(
              revisions.shift(), SnapshotSpeed.full(PART_BYTES), replicatedKeys.digest());
    }
  }

  private void resume(long last) {
    KeyValue found = source.get(MARKER);
    if (found != null && found.getModRevision() <= last) {
      SnapshotMarker marker = SnapshotMarker.parse(found.getValue());
      if (marker.shift() != revisions.shift()) {
        throw new HistoryUnavailableException("renumbered", "renumbered");
      }
      next = marker.isEnd() ? null : marker.again(found.getModRevision());
    }
    expectedMarkerRevision =
        found == null ? 0 : found.getModRevision() <= last ? found.getModRevision() : -1;
    resumed = true;
  }

  private void accept(RevisionEvents revision) {
    SnapshotMarker marker =
        revision.events().stream()
            .filter(event -> event.getKv().getKey().equals(MARKER))
            .map(event -> SnapshotMarker.parse(event.getKv().getValue()))
            .findFirst()
            .orElse(null);
    Entry entry;
    if (marker == null) {
      entry = revisions.next(revision);
    } else {
      SnapshotChunk chunk = marker.isEnd() ? null : cut(revision.revision(), marker);
      entry = revisions.next(revision, marker, chunk, /* withLeases= */ false);
      next = chunk == null ? null : marker.next(revision.revision(), chunk);
      expectedMarkerRevision = revision.revision();
    }
    log.add(entry);
    offset = revisions.offset("c");
  }

  private SnapshotChunk cut(long revision, SnapshotMarker marker) {
    int page = 1 + random.nextInt(5);
    try {
      return new SnapshotChunkBuilder(
              replicatedKeys,
              marker,
              /* leaseBytes= */ 0,
              keys -> source.pages(keys, revision, page))
          .build();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
