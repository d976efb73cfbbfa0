package io.picsou.rsm.etcd.internal.watch;

import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.LastRevision;
import io.picsou.rsm.etcd.LostPlaceException;
import io.picsou.rsm.etcd.RevisionEvents;
import io.picsou.rsm.etcd.RevisionWatch;
import io.picsou.rsm.etcd.internal.client.EtcdErrors;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.internal.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member watched: opens the watch behind the last revision that was read, opens it anew
 * after any trouble, and gives up when the trouble lasts or the history has changed. One thread
 * uses it; {@link #close} may come from any thread.
 */
public final class MemberWatch implements RevisionWatch {
  private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

  /**
   * How often etcd has to repeat an answer that can be wrong for a moment. An expired token is
   * "permission denied" before etcd 3.4.22 and 3.5.6. The first response of a watch is sometimes
   * not cut into fragments. A compaction under way has removed some deletes of its revision.
   */
  private static final int PROOF = 4;

  private final EtcdMember member;
  private final Backoff retry;
  private final StallDetector guard;
  private final WatchErrors errors;
  private final WatchStreams streams;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile String clusterId;
  private volatile LastRevision joinedAt;
  private volatile long newestRevision;
  private long retryAtNanos = System.nanoTime();
  private WatchStream head;
  private boolean joined;
  private int doubts;

  /**
   * The id of another cluster that answers and may have the same history; null if there is none.
   */
  private String otherId;

  private Status lastFailure = Status.UNAVAILABLE.withDescription("still connecting");

  public MemberWatch(EtcdConfig config, EtcdMember member, String clusterId) {
    this.member = member;
    this.retry = config.backoff();
    this.errors = new WatchErrors(config, member);
    this.guard = new StallDetector(config, member, errors, retry);
    this.streams = new WatchStreams(member, config.getInt(EtcdConfig.CATCH_UP_STREAMS));
    this.clusterId = clusterId;
  }

  /** The id of the cluster in hexadecimal, as etcdctl shows it; null before the first response. */
  public String clusterId() {
    return clusterId;
  }

  /** That of its last response; 0 before the first. */
  public long newestRevision() {
    return newestRevision;
  }

  @Override
  public LastRevision joinedAt() {
    return joinedAt;
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (closed.getCount() > 0) {
      List<RevisionEvents> revisions = step(last, Math.max(0, deadline - System.nanoTime()));
      if (revisions != null && !revisions.isEmpty()) {
        return revisions;
      }
      if (revisions == null && System.nanoTime() - deadline >= 0) {
        return null;
      }
    }
    return null;
  }

  /** Waits for one signal; returns null if none came in time, the revisions it brought else. */
  private List<RevisionEvents> step(LastRevision last, long waitNanos) throws InterruptedException {
    long pause = retryAtNanos - System.nanoTime();
    if (streams.isEmpty() && pause > 0) {
      closed.await(Math.min(waitNanos, pause), TimeUnit.NANOSECONDS);
      return null;
    }
    turnTo(streams.at(last.revision() + 1));
    long check = guard.nextCheckNanos(head.created());
    WatchStream.Signal signal =
        head.poll(Duration.ofNanos(Math.max(0, Math.min(waitNanos, check))));
    if (signal == null) {
      Status trouble = check(last);
      if (trouble != null) {
        failed(trouble);
      }
      return null;
    }
    if (signal.end() != null) {
      ended(signal.end(), last);
      return null;
    }
    return received(signal.response(), last);
  }

  private Status check(LastRevision last) {
    try {
      return guard.check(head.created(), last.revision());
    } catch (LostPlaceException e) {
      refuseOtherCluster();
      throw e;
    }
  }

  /** Why the member does not answer at present; null if it does. */
  public String outage() {
    return !streams.isEmpty() && head != null && head.created()
        ? null
        : "etcd member " + member + " does not answer: " + EtcdErrors.text(lastFailure);
  }

  private void turnTo(WatchStream next) {
    if (next != head) {
      head = next;
      joined = false;
      guard.opened();
    }
  }

  private List<RevisionEvents> received(WatchResponse response, LastRevision last) {
    checkCluster(response.getHeader(), last);
    newestRevision = response.getHeader().getRevision();
    if (response.getCompactRevision() > last.revision()) {
      refuseOtherCluster();
      throw errors.compacted(last.revision() + 1, response.getCompactRevision());
    }
    if (response.getCanceled()) {
      failed(WatchErrors.cancelled(response));
      return null;
    }
    guard.heard(response, last.revision());
    streams.readAhead(response.getHeader().getRevision());
    List<RevisionEvents> revisions = head.complete(response);
    if (revisions.isEmpty() || newest(revisions) < last.revision()) {
      return List.of();
    }
    if (!joined && !last.continuedBy(revisions)) {
      refuseOtherCluster();
      Status changed = Status.ABORTED.withDescription("revision " + last + " has changed");
      doubt(changed, errors.rewritten(last.revision()));
      return null;
    }
    joined = true;
    recognizeCluster(last, revisions);
    revisions.stream()
        .filter(each -> each.revision() == last.revision())
        .forEach(each -> joinedAt = LastRevision.of(each));
    List<RevisionEvents> unread =
        revisions.stream().filter(each -> each.revision() > last.revision()).toList();
    if (hasGap(last.revision(), unread)) {
      Status gap = Status.DATA_LOSS.withDescription("revisions are missing after " + last);
      doubt(gap, errors.skipped(last.revision()));
      return null;
    }
    doubts = unread.isEmpty() ? doubts : 0;
    return unread;
  }

  /** etcd before 3.4.31 and 3.5.13 drops events if compaction passes a slow watch. */
  private static boolean hasGap(long last, List<RevisionEvents> unread) {
    return !unread.isEmpty() && newest(unread) - last != unread.size();
  }

  private static long newest(List<RevisionEvents> revisions) {
    return revisions.get(revisions.size() - 1).revision();
  }

  private void ended(Status status, LastRevision last) {
    if (WatchErrors.tooLarge(status)) {
      doubt(status, errors.tooLarge(last.revision() + 1, status));
    } else {
      failed(status);
    }
  }

  /** Tries again after an answer that may be wrong, until it has come often enough. */
  private void doubt(Status status, RsmException proven) {
    if (++doubts >= PROOF) {
      throw proven;
    }
    watchAgain(status);
  }

  private void failed(Status status) {
    if (closed.getCount() > 0 && EtcdErrors.hopeless(status)) {
      doubt(status, EtcdErrors.refused("the watch", "member " + member, status));
    } else {
      watchAgain(status);
    }
  }

  private void watchAgain(Status status) {
    if (closed.getCount() == 0) {
      return;
    }
    streams.clear();
    lastFailure = status;
    long now = System.nanoTime();
    retryAtNanos = now + retry.failed(now);
    member.reconnect(status);
    LOG.info("etcd member {}: {}; reopening the watch", member, EtcdErrors.text(status));
    if (retry.exhausted(now)) {
      retry.succeeded();
      throw EtcdErrors.unreachable("etcd member " + member, retry.limit(), status);
    }
  }

  /** A restored cluster has another id: then the last revision tells whether it is the same one. */
  private void checkCluster(ResponseHeader header, LastRevision last) {
    String actual = Long.toHexString(header.getClusterId());
    if (clusterId == null) {
      clusterId = actual;
    }
    otherId = clusterId.equals(actual) ? null : actual;
    if (last.digest() == 0) {
      refuseOtherCluster();
    }
  }

  private void refuseOtherCluster() {
    if (otherId != null) {
      throw errors.otherCluster(otherId, clusterId);
    }
  }

  private void recognizeCluster(LastRevision last, List<RevisionEvents> seen) {
    if (otherId != null) {
      if (seen.stream().map(LastRevision::of).noneMatch(last::equals)) {
        refuseOtherCluster();
      }
      LOG.warn(
          "etcd member {}: the history continues in cluster {}, which is a restored copy",
          member,
          otherId);
      clusterId = otherId;
      otherId = null;
    }
  }

  /** Takes the member's cluster for the one that was read, whatever its id. */
  public void trustCluster() {
    clusterId = null;
  }

  /** Forgets the watches: {@link #next} goes on at another place. */
  public void moveOn() {
    streams.clear();
    head = null;
    doubts = 0;
  }

  /** Ends a waiting {@link #next}. */
  @Override
  public void close() {
    closed.countDown();
    streams.close();
    member.close();
  }
}
