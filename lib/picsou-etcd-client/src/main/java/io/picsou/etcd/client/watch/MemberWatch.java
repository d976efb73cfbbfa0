package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.LastRevision;
import io.picsou.etcd.client.RevisionEvents;
import io.picsou.etcd.client.RevisionWatch;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.HistoryUnavailableException;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches all keys of one member, and returns their revisions in order and without gaps.
 *
 * <p>It reopens the watch after any failure. Each new watch overlaps the last revision that was
 * read, so that its digest proves that the history is still the same. It throws if the member stays
 * unreachable, or if the history was compacted or rewritten. One thread uses it, but any thread may
 * call {@link #close}.
 */
public final class MemberWatch implements RevisionWatch {
  private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

  /**
   * How often etcd must repeat an error before it counts as permanent, because some transient
   * conditions look permanent. Before etcd 3.4.22 and 3.5.6, an expired token is reported as
   * "permission denied". The first response of a watch is sometimes not fragmented. A compaction in
   * progress may already have removed some deletes of its revision.
   */
  private static final int MAX_SUSPECT_RESPONSES = 4;

  private final EtcdMember member;
  private final Backoff backoff;
  private final StallDetector stallDetector;
  private final WatchErrors errors;
  private final WatchStreams streams;
  private final Consumer<RevisionEvents> sizeCheck;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile String clusterId;
  private volatile LastRevision joinedAt;
  private volatile long newestRevision;
  private final Timer retry = Timer.start(Duration.ZERO);

  /** The stream that has the next revision. */
  private WatchStream head;

  /** Whether that stream has been shown to continue the history. */
  private boolean historyVerified;

  private long streamsUsed;
  private final AtomicLong connections = new AtomicLong();

  private int suspectResponses;

  /**
   * The member's cluster ID if it differs from the expected one, or null. The cluster may still be
   * a restored copy.
   */
  private String otherClusterId;

  private Status lastFailure = Status.UNAVAILABLE.withDescription("still connecting");

  public MemberWatch(EtcdConfig config, EtcdMember member, String clusterId) {
    this(config, member, clusterId, revision -> {});
  }

  /**
   * Creates a watch that can give up a large revision before it has buffered all of it.
   *
   * @param sizeCheck gets the events so far of a revision that spans several responses. {@link
   *     #next} passes on its exceptions
   */
  public MemberWatch(
      EtcdConfig config, EtcdMember member, String clusterId, Consumer<RevisionEvents> sizeCheck) {
    this.sizeCheck = sizeCheck;
    this.member = member;
    this.backoff = EtcdMember.backoff(config);
    this.errors = new WatchErrors(config, member);
    this.stallDetector = new StallDetector(config, member, errors, backoff);
    this.streams = new WatchStreams(member, config.getInt(EtcdConfig.CATCH_UP_STREAMS));
    this.clusterId = clusterId;
  }

  /**
   * Returns the cluster ID in hexadecimal, as etcdctl shows it, or null before the first response.
   */
  public String clusterId() {
    return clusterId;
  }

  /** Returns the member's revision in its last response, or 0 before the first one. */
  public long newestRevision() {
    return newestRevision;
  }

  /**
   * Returns a number that identifies the open stream, or 0 unless that stream has been shown to
   * continue the history.
   */
  public long verifiedStream() {
    return historyVerified && !streams.isEmpty() ? streamsUsed : 0;
  }

  /** Returns a number that changes whenever the watch fails or is reset. Any thread may call it. */
  public long connection() {
    return connections.get();
  }

  @Override
  public LastRevision joinedAt() {
    return joinedAt;
  }

  @Override
  public List<RevisionEvents> next(LastRevision last, Duration timeout)
      throws InterruptedException {
    Timer deadline = Timer.start(timeout);
    while (closed.getCount() > 0) {
      List<RevisionEvents> revisions = step(last, deadline.remainingNanos());
      if (revisions != null && !revisions.isEmpty()) {
        return revisions;
      }
      if (revisions == null && deadline.isExpired()) {
        return null;
      }
    }
    return null;
  }

  /**
   * Waits for one response, and returns its new revisions. Returns null after a timeout or a
   * failure.
   */
  private List<RevisionEvents> step(LastRevision last, long waitNanos) throws InterruptedException {
    long backoffNanos = retry.remainingNanos();
    if (streams.isEmpty() && backoffNanos > 0) {
      closed.await(Math.min(waitNanos, backoffNanos), TimeUnit.NANOSECONDS);
      return null;
    }
    switchTo(streams.at(last.revision() + 1));
    long nextCheckNanos = stallDetector.nextCheckNanos(head.created());
    WatchStream.Signal signal =
        head.poll(Duration.ofNanos(Math.max(0, Math.min(waitNanos, nextCheckNanos))));
    if (signal == null) {
      Status failure = checkForStall(last);
      if (failure != null) {
        onFailure(failure);
      }
      return null;
    }
    if (signal.end() != null) {
      onStreamEnded(signal.end(), last);
      return null;
    }
    return onResponse(signal.response(), last);
  }

  private Status checkForStall(LastRevision last) {
    try {
      return stallDetector.check(head.created(), last.revision());
    } catch (HistoryUnavailableException e) {
      failIfOtherCluster();
      throw e;
    }
  }

  /** Returns why the member does not respond at present, or null if it does. */
  public String outage() {
    return !streams.isEmpty() && head != null && head.created()
        ? null
        : "etcd member " + member + " does not answer: " + EtcdErrors.text(lastFailure);
  }

  private void switchTo(WatchStream next) {
    if (next != head) {
      head = next;
      streamsUsed++;
      historyVerified = false;
      stallDetector.reset();
    }
  }

  private List<RevisionEvents> onResponse(WatchResponse response, LastRevision last) {
    if (!WatchStream.isFromCluster(response)) {
      return null;
    }
    checkCluster(response.getHeader(), last);
    newestRevision = response.getHeader().getRevision();
    if (response.getCompactRevision() > last.revision()) {
      failIfOtherCluster();
      throw errors.compacted(last.revision() + 1, response.getCompactRevision());
    }
    if (response.getCanceled()) {
      onFailure(WatchErrors.cancelled(response));
      return null;
    }
    stallDetector.onResponse(response, last.revision());
    streams.readAhead(response.getHeader().getRevision());
    List<RevisionEvents> revisions = head.assemble(response);
    RevisionEvents unfinished = revisions.isEmpty() ? head.unfinished() : null;
    if (unfinished != null && unfinished.revision() > last.revision()) {
      sizeCheck.accept(unfinished);
    }
    if (revisions.isEmpty() || newest(revisions) < last.revision()) {
      return List.of();
    }
    if (!historyVerified && !last.continuedBy(revisions)) {
      failIfOtherCluster();
      Status changed = Status.ABORTED.withDescription("revision " + last + " has changed");
      retryOrThrow(changed, errors.rewritten(last.revision()));
      return null;
    }
    historyVerified = true;
    recognizeCluster(last, revisions);
    revisions.stream()
        .filter(each -> each.revision() == last.revision())
        .forEach(each -> joinedAt = LastRevision.of(each));
    List<RevisionEvents> unread =
        revisions.stream().filter(each -> each.revision() > last.revision()).toList();
    if (hasGap(last.revision(), unread)) {
      Status gap = Status.DATA_LOSS.withDescription("revisions are missing after " + last);
      retryOrThrow(gap, errors.skipped(last.revision()));
      return null;
    }
    if (!unread.isEmpty()) {
      suspectResponses = 0;
    }
    return unread;
  }

  /** etcd before 3.4.31 and 3.5.13 drops events if compaction passes a slow watch. */
  private static boolean hasGap(long last, List<RevisionEvents> unread) {
    return !unread.isEmpty() && newest(unread) - last != unread.size();
  }

  private static long newest(List<RevisionEvents> revisions) {
    return revisions.get(revisions.size() - 1).revision();
  }

  private void onStreamEnded(Status status, LastRevision last) {
    if (WatchErrors.tooLarge(status)) {
      retryOrThrow(status, errors.tooLarge(last.revision() + 1, status));
    } else {
      onFailure(status);
    }
  }

  /**
   * Reopens the watch after an error that may be transient, and throws once it has recurred too
   * often.
   */
  private void retryOrThrow(Status status, RsmException fatal) {
    if (++suspectResponses >= MAX_SUSPECT_RESPONSES) {
      throw fatal;
    }
    reopen(status);
  }

  private void onFailure(Status status) {
    if (closed.getCount() > 0 && EtcdErrors.isPermanent(status)) {
      retryOrThrow(status, EtcdErrors.refused("the watch", "member " + member, status));
    } else {
      reopen(status);
    }
  }

  private void reopen(Status status) {
    if (closed.getCount() == 0) {
      return;
    }
    connections.incrementAndGet();
    streams.clear();
    lastFailure = status;
    long now = System.nanoTime();
    retry.reset(Duration.ofNanos(backoff.failed(now)));
    member.reconnect(status);
    LOG.info("etcd member {}: {}; reopening the watch", member, EtcdErrors.text(status));
    if (backoff.exhausted(now)) {
      backoff.succeeded();
      throw EtcdErrors.unreachable("etcd member " + member, backoff.limit(), status);
    }
  }

  /**
   * Notes a different cluster ID. A restored cluster has a new ID too, so the digest of the last
   * revision decides, if there is one.
   */
  private void checkCluster(ResponseHeader header, LastRevision last) {
    String actual = Long.toHexString(header.getClusterId());
    if (clusterId == null) {
      clusterId = actual;
    }
    otherClusterId = clusterId.equals(actual) ? null : actual;
    if (last.digest() == 0) {
      failIfOtherCluster();
    }
  }

  private void failIfOtherCluster() {
    if (otherClusterId != null) {
      throw errors.otherCluster(otherClusterId, clusterId);
    }
  }

  private void recognizeCluster(LastRevision last, List<RevisionEvents> seen) {
    if (otherClusterId != null) {
      if (seen.stream().map(LastRevision::of).noneMatch(last::equals)) {
        failIfOtherCluster();
      }
      LOG.warn(
          "etcd member {}: the history continues in cluster {}, which is a restored copy",
          member,
          otherClusterId);
      clusterId = otherClusterId;
      otherClusterId = null;
    }
  }

  /** Accepts the ID in the next response as that of the log's cluster. */
  public void trustCluster() {
    clusterId = null;
  }

  /** Closes the streams, so that {@link #next} can continue at a different revision. */
  public void reset() {
    connections.incrementAndGet();
    streams.clear();
    head = null;
    suspectResponses = 0;
  }

  /** Also wakes up a waiting {@link #next}. */
  @Override
  public void close() {
    closed.countDown();
    streams.close();
    member.close();
  }
}
