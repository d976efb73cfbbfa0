package io.picsou.etcd.replication.snapshot;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.TxnRequest;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.etcd.client.keys.ReservedKeys;
import io.picsou.etcd.replication.codec.FieldWriter;
import io.picsou.etcd.replication.history.HeartbeatTrail;
import io.picsou.etcd.replication.records.SinkKeys;
import java.time.Duration;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a restored cluster has lost nothing but heartbeats, so that a snapshot of it
 * takes nothing from the target.
 *
 * <p>A replica can prove that only for what it has read itself, and any other replica may have
 * delivered more. Each therefore writes a vote to the cluster if it finds its {@link
 * HeartbeatTrail} there, and all votes are needed. A vote is no heartbeat, so one that came with
 * the backup precedes the trail, and does not count. Not thread-safe.
 */
public final class RestoreVote {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreVote.class);
  private static final String WHAT = "confirming that a restore has lost only heartbeats";

  enum Result {
    ACCEPTED,
    PENDING,
    REJECTED
  }

  private final EtcdCaller cluster;
  private final SinkKeys keys;
  private final int replica;
  private final int replicas;
  private final Duration timeout;
  private final HeartbeatTrail trail;

  /** Until a reader has caught up, an earlier task may have delivered more than it has read. */
  private boolean caughtUp;

  /** This replica's vote, or null. It disappears from the cluster with another restore. */
  private ByteString vote;

  private long lastRead;
  private long provenRevision;
  private long votedNanos;

  /** Creates one replica's side of the vote, which waits for the others up to the timeout. */
  public RestoreVote(
      EtcdCaller cluster, SinkKeys keys, int replica, int replicas, Duration timeout) {
    this.cluster = cluster;
    this.keys = keys;
    this.replica = replica;
    this.replicas = replicas;
    this.timeout = timeout;
    this.trail = new HeartbeatTrail(ReservedKeys.of(keys.prefix()));
  }

  /** Records a revision that has become an entry. After a gap, that is a snapshot marker. */
  public void onRead(RevisionEvents revision, long memberRevision) {
    vote = null;
    caughtUp |= revision.revision() >= memberRevision;
    if (revision.revision() != lastRead + 1) {
      trail.clear();
    }
    lastRead = revision.revision();
    trail.add(revision);
  }

  /** Votes if there is proof, and counts. After a retriable exception, repeat the call. */
  Result poll(long nowNanos) throws InterruptedException {
    if (vote == null || !vote.equals(read(replica).getValue())) {
      provenRevision = caughtUp ? trail.findIn(cluster) : 0;
      if (provenRevision == 0) {
        return Result.REJECTED;
      }
      vote = new FieldWriter().word(UUID.randomUUID().toString()).value();
      votedNanos = nowNanos;
      // A request that is repeated after another restore must not vote there.
      KeyValue heartbeat = cluster.get(WHAT, keys.heartbeat(), 0);
      TxnRequest write =
          TxnRequest.newBuilder()
              .addCompare(Requests.writtenAt(keys.heartbeat(), heartbeat.getModRevision()))
              .addSuccess(Requests.put(keys.restoreVote(replica), vote))
              .build();
      if (Requests.ifAllowed(() -> cluster.call(WHAT, write)) == null) {
        LOG.warn(
            "Log {} cannot accept a restore, because its user may not write {}",
            keys.log(),
            KeyText.of(keys.restoreVote(replica)));
        return Result.REJECTED;
      }
      LOG.warn(
          "The cluster of log {} was restored, and lacks only heartbeats of what replica {} has read. If all {} replicas confirm that, the log resumes with a snapshot",
          keys.log(),
          replica,
          replicas);
    }
    for (int each = 0; each < replicas; each++) {
      if (read(each).getModRevision() <= provenRevision) {
        return nowNanos - votedNanos > timeout.toNanos() ? Result.REJECTED : Result.PENDING;
      }
    }
    return Result.ACCEPTED;
  }

  private KeyValue read(int voter) throws InterruptedException {
    return cluster.get(WHAT, keys.restoreVote(voter), 0);
  }
}
