package io.picsou.etcd.replication.history;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusResponse;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.KvClient;
import io.picsou.etcd.client.connection.MemberMetrics;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;

/** Takes {@link RaftSample}s of a cluster. It needs no write permission. Not thread-safe. */
public final class RaftProbe {
  /** After this many failures of a cluster that serves reads, its status counts as refused. */
  private static final int STATUS_ATTEMPTS = 5;

  private final KvClient requests;
  private final RangeRequest read;

  /** The settings of the one member whose metrics may replace its status, or null. */
  private final EtcdConfig member;

  private ResponseHeader before;
  private int sampledMember;
  private StatusResponse status;
  private int statusFailures;

  /**
   * Creates a probe without contacting etcd.
   *
   * @param key any key that the etcd user may read
   */
  public RaftProbe(KvClient requests, ByteString key) {
    this(requests, key, null);
  }

  /** Creates a probe of one member. If that refuses its status, the probe waits for its metrics. */
  public RaftProbe(KvClient requests, ByteString key, EtcdConfig member) {
    this.member = member;
    this.requests = requests;
    this.read = RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
  }

  /**
   * Takes a sample. After a retriable exception, repeat the call.
   *
   * @return null if the cluster does not report its Raft index. Some releases of etcd report it
   *     only to root
   */
  public RaftSample sample() throws InterruptedException {
    try {
      if (before == null) {
        // The read is linearizable, so the member is up to date when it reports its status.
        before = header();
        sampledMember = requests.currentMember();
      }
      if (status == null) {
        status = status();
        failIfInterrupted();
      }
      RaftSample sample = status.getRaftIndex() == 0 ? null : complete();
      reset();
      return sample;
    } catch (RsmException e) {
      if (!(e instanceof UnansweredException)) {
        reset();
      }
      throw e;
    }
  }

  private RaftSample complete() throws InterruptedException {
    long after = header().getRevision();
    failIfInterrupted();
    return new RaftSample(
        before.getRaftTerm(), status.getRaftIndex(), status.getHeader().getRevision(), after);
  }

  /** All three responses must come from one Raft log, and none from a member that lags. */
  private void failIfInterrupted() {
    if (status.getRaftIndex() > 0
        && (requests.repeated()
            || requests.currentMember() != sampledMember
            || status.getHeader().getRevision() < before.getRevision())) {
      reset();
      throw new UnansweredException("reading the Raft index of etcd " + requests);
    }
  }

  private ResponseHeader header() throws InterruptedException {
    return requests.range("reading the current revision", read).getHeader();
  }

  private StatusResponse status() throws InterruptedException {
    try {
      StatusResponse response = requests.status();
      statusFailures = 0;
      return response;
    } catch (UnansweredException e) {
      throw e;
    } catch (RsmException e) {
      if (e.retriable() && ++statusFailures < STATUS_ATTEMPTS) {
        throw e;
      }
      statusFailures = 0;
      return member != null && Requests.isDenied(e)
          ? statusFromMetrics()
          : StatusResponse.getDefaultInstance();
    }
  }

  private StatusResponse statusFromMetrics() throws InterruptedException {
    // A member may apply entries before it updates the gauge, but it does update the gauge before
    // it serves a further linearizable read.
    header();
    long index =
        MemberMetrics.read(member, member.endpoints().get(0))
            .gauge("etcd_server_proposals_committed_total");
    return StatusResponse.newBuilder().setHeader(before).setRaftIndex(index).build();
  }

  private void reset() {
    before = null;
    status = null;
  }
}
