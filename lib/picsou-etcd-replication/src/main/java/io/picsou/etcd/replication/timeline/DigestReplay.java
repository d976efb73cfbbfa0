package io.picsou.etcd.replication.timeline;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.picsou.common.Timer;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.etcd.client.keys.KeyIntervals;
import io.picsou.etcd.client.watch.ClusterWatch;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.EtcdRevision;
import io.picsou.rsm.etcd.EtcdRevision.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the digest at a revision, by reading the revisions since an anchor. Not thread-safe,
 * except for {@link #close}.
 */
final class DigestReplay implements AutoCloseable {
  /** Beyond this many revisions, a snapshot is cheaper for etcd. */
  private static final long MAX_REVISIONS = 4 * ClusterWatch.MAX_LAG_REVISIONS;

  private final RevisionWatch watch;
  private final ByteString markerKey;
  private final ByteString appliedPrefix;
  private final KeyIntervals replicated;
  private final Anchor anchor;
  private final long goal;
  private LastRevision last;
  private int digest;

  DigestReplay(
      RevisionWatch watch,
      SinkKeys keys,
      KeyIntervals replicated,
      KeyValue storedAnchor,
      long goal) {
    this.watch = watch;
    this.markerKey = keys.snapshotMarker();
    this.appliedPrefix = ByteString.copyFromUtf8(keys.prefix());
    this.replicated = replicated;
    this.anchor = Anchor.of(storedAnchor);
    this.goal = goal;
    long anchored = anchor.timeline().last();
    // The anchor's own write keeps the digest, and may be all that a compaction has left.
    this.last =
        new LastRevision(
            storedAnchor.getModRevision() == anchored + 1 ? anchored + 1 : anchored, 0);
    this.digest = anchor.timeline().digest();
  }

  /**
   * Returns the digest. After a retriable exception, repeating the call resumes the work.
   *
   * @throws HistoryUnavailableException if those revisions are compacted, or too many
   */
  int finish(Duration timeout) throws InterruptedException {
    if (goal - last.revision() > MAX_REVISIONS) {
      String reason =
          "the last digest of the history is %s revisions old".formatted(goal - last.revision());
      throw new HistoryUnavailableException(reason, reason);
    }
    Timer deadline = Timer.start(timeout);
    while (last.revision() < goal) {
      List<RevisionEvents> revisions =
          deadline.isExpired() ? null : watch.next(last, deadline.remaining());
      if (revisions == null) {
        throw new UnansweredException(
            "etcd has not sent the revisions after " + last.revision() + " yet");
      }
      revisions.stream().filter(each -> each.revision() <= goal).forEach(this::add);
    }
    return digest;
  }

  Timeline timeline() {
    return anchor.timeline();
  }

  private void add(RevisionEvents revision) {
    last = LastRevision.of(revision);
    long sequence = revision.revision() + anchor.shift();
    List<Operation> operations = new ArrayList<>();
    for (Event event : revision.events()) {
      KeyValue kv = event.getKv();
      if (kv.getKey().equals(markerKey) && SnapshotMarker.isMarker(kv.getValue())) {
        SnapshotMarker marker = SnapshotMarker.parse(kv.getValue());
        digest =
            marker.isEnd() ? digest : HistoryDigest.afterChunk(digest, sequence, marker.from());
        return;
      }
      if (replicated.contains(kv.getKey()) && !kv.getKey().startsWith(appliedPrefix)) {
        boolean deletes = event.getType() == Event.EventType.DELETE;
        operations.add(new Operation(kv.getKey(), deletes ? null : kv.getValue()));
      }
    }
    digest = HistoryDigest.afterRevision(digest, sequence, new EtcdRevision(operations).encode());
  }

  @Override
  public void close() {
    watch.close();
  }
}
