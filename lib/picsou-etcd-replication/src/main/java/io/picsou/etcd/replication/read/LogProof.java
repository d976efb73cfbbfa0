package io.picsou.etcd.replication.read;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.core.entry.Entry;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.watch.MemberWatch;
import io.picsou.etcd.replication.records.SinkKeys;
import io.picsou.etcd.replication.records.SnapshotMarker;
import io.picsou.etcd.replication.timeline.AnchorWriter;
import io.picsou.etcd.replication.timeline.HistoryProver;
import io.picsou.etcd.replication.timeline.TimelineStore;
import io.picsou.rsm.RsmException;
import java.security.SecureRandom;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the proof of a log's history to one reader and its member. Not thread-safe, except for
 * {@link #close}.
 */
final class LogProof implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogProof.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final KvClient etcd;
  private final SinkKeys keys;
  private final ByteString markerKey;
  private final HistoryProver prover;

  private final AnchorWriter anchors;

  /** Whether an anchor should be written without waiting for the next heartbeat. */
  private boolean isDue;

  private boolean refused;

  LogProof(EtcdConfig config, String log, MemberWatch watch, RevisionSizeLimit sizeLimit) {
    this.etcd = new KvClient(config, TIMEOUT);
    this.keys = new SinkKeys(config.appliedPrefix(), log);
    this.markerKey = keys.snapshotMarker();
    TimelineStore store = new TimelineStore(etcd, keys, config.replicatedKeys());
    this.prover =
        new HistoryProver(
            store,
            config.snapshotsEnabled(),
            watch::connection,
            () ->
                new MemberWatch(
                    config,
                    new EtcdMember(config, config.endpoints().get(0)),
                    null,
                    sizeLimit::check));
    this.anchors = new AnchorWriter(store, prover, new SecureRandom()::nextInt);
  }

  AnchorWriter anchors() {
    return anchors;
  }

  /** See {@link HistoryProver#prepare}. The marker is null unless the revision wrote one. */
  void prepare(RevisionEvents revision, SnapshotMarker marker, long shift)
      throws InterruptedException {
    if (marker != null) {
      prover.prepare(revision, marker.shift(), marker.isFirst());
      return;
    }
    prover.prepare(revision, shift, false);
    // A replica that requests a snapshot can join it only with an anchor that is not compacted.
    isDue |= revision.events().stream().anyMatch(each -> each.getKv().getKey().equals(markerKey));
  }

  Entry stamp(Entry entry) {
    Entry stamped = prover.stamp(entry);
    isDue |= anchors.lacksAnchor();
    return stamped;
  }

  /** Writes an anchor that must precede the next snapshot marker. A failure never stops the log. */
  void writeIfDue() throws InterruptedException {
    if (!isDue || refused) {
      return;
    }
    isDue = false;
    try {
      TxnRequest write = anchors.advance(etcd);
      if (write != null) {
        etcd.call("writing the key " + KeyText.of(keys.timeline()), write);
      }
    } catch (RsmException e) {
      refused = !e.retriable();
      if (refused) {
        LOG.warn(
            "{}. Unless another source of log {} writes that key, the standby cannot check its history",
            e.getMessage(),
            keys.log());
      }
    }
  }

  @Override
  public void close() {
    prover.close();
    etcd.close();
  }
}
