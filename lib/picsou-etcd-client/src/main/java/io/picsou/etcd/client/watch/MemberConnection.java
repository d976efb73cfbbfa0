package io.picsou.etcd.client.watch;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.common.Backoff;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EndpointFailures;
import io.picsou.etcd.client.connection.EtcdErrors;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.etcd.client.connection.MemberSelector;
import io.picsou.etcd.client.keys.KeyInterval;
import io.picsou.etcd.client.keys.KeyText;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one prefix from one etcd member at a time. After a failure, the caller calls {@link
 * #recover}, which switches to the next member. One thread uses it, but any thread may call {@link
 * #lastResponseNanos} and {@link #close}.
 */
public final class MemberConnection implements Connection, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);

  /**
   * How many rejections without a watch response in between are fatal. One is not enough: before
   * etcd 3.4.22 and 3.5.6, an expired token is reported as "permission denied".
   */
  private static final int MAX_REFUSALS = 4;

  /** The watch timeout doubles each time it expires, because a watch that lags can be slow. */
  private static final int MAX_DOUBLINGS = 5;

  /**
   * The periods of silence after which a watch acts.
   *
   * @param progress it requests a progress notification
   * @param failure it fails, if that request has no answer
   * @param proxy it is replaced, if it runs through a proxy
   */
  public record Timeouts(Duration progress, Duration failure, Duration proxy) {}

  private final Timeouts timeouts;
  private final List<SharedMember> members;
  private final KeyInterval keys;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final boolean previousValues;
  private final long progressIntervalNanos;
  private final Backoff backoff;
  private volatile long lastResponseNanos = System.nanoTime();
  private final MemberSelector selector;
  private final EndpointFailures failures;

  /** The generation of the current member when the last request was sent. */
  private long generation;

  /** The current watch, or null if there is none. */
  private volatile WatchStream stream;

  private boolean stale;

  // These three are reset when the watch delivers events or a progress notification.
  private int refusals;
  private int timeoutDoublings;
  private boolean failureLogged;

  /** How long {@link #poll} has waited since the last response. */
  private long silentNanos;

  /** The value of {@link #silentNanos} at which to request the next progress notification. */
  private long progressDueNanos;

  /**
   * Uses members that the caller closes.
   *
   * @param previousValues whether events include the previous state of their keys
   */
  public MemberConnection(
      EtcdConfig config,
      List<SharedMember> members,
      KeyInterval keys,
      boolean previousValues,
      Timeouts timeouts) {
    this.timeouts = timeouts;
    this.progressIntervalNanos = timeouts.progress().toNanos();
    this.members = members;
    this.keys = keys;
    this.previousValues = previousValues;
    this.backoff = EtcdMember.backoff(config);
    this.selector = new MemberSelector(config);
    this.failures = new EndpointFailures(members.size());
  }

  /** Returns when a watch last responded, on the scale of {@link System#nanoTime}. */
  public long lastResponseNanos() {
    return lastResponseNanos;
  }

  private EtcdMember member() {
    SharedMember shared = members.get(selector.current());
    generation = shared.generation();
    return shared.member();
  }

  /**
   * Returns whether the member confirms that a new watch could resume after a revision. A failure,
   * such as an expired token, leaves the current watch open.
   */
  public boolean canResumeAfter(long revision) {
    try {
      return !isCompactedAfter(revision);
    } catch (StatusRuntimeException e) {
      members.get(selector.current()).reconnect(generation, e.getStatus());
      return false;
    }
  }

  @Override
  public boolean isCompactedAfter(long revision) {
    RangeRequest probe =
        RangeRequest.newBuilder()
            .setKey(keys.requestKey())
            .setCountOnly(true)
            .setRevision(revision)
            .setSerializable(true)
            .build();
    try {
      return range(probe) == null;
    } catch (StatusRuntimeException e) {
      if (EtcdErrors.isLost(e.getStatus())) {
        return false; // A watch may deliver a revision shortly before it can be read.
      }
      throw e;
    }
  }

  @Override
  public RangeResponse range(RangeRequest request) {
    try {
      return rangeOnce(request);
    } catch (StatusRuntimeException e) {
      if (!EtcdErrors.mayNeedLogin(e.getStatus())) {
        throw e;
      }
      // A watch outlives its token, so the expiry must not end it.
      members.get(selector.current()).reconnect(generation, e.getStatus());
      return rangeOnce(request);
    }
  }

  private RangeResponse rangeOnce(RangeRequest request) {
    try {
      return member().kv().range(request);
    } catch (StatusRuntimeException e) {
      if (request.getRevision() > 0 && EtcdErrors.contains(e.getStatus(), "has been compacted")) {
        return null;
      }
      throw e;
    }
  }

  @Override
  public String version() throws InterruptedException {
    StatusRequest request = StatusRequest.getDefaultInstance();
    try {
      return member().maintenanceAsync().status(request).get().getVersion();
    } catch (ExecutionException e) {
      Status failure = Status.fromThrowable(e);
      return switch (failure.getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNAUTHENTICATED, INVALID_ARGUMENT ->
            throw failure.asRuntimeException();
        // Some releases report their status only to root, and a gateway may not forward the
        // request.
        default -> "";
      };
    }
  }

  @Override
  public void watch(long startRevision) {
    closeWatch();
    // WatchStream also delivers the revision before the one that it is given.
    stream =
        new WatchStream(
            member(),
            startRevision + 1,
            keys,
            request -> request.setStartRevision(startRevision).setPrevKv(previousValues));
    stale = false;
    resetSilence();
  }

  @Override
  public WatchResponse poll(Duration timeout) throws InterruptedException {
    if (members.get(selector.current()).probe().findsHang(selector, keys)) {
      throw Status.UNAVAILABLE.withDescription("the member hangs").asRuntimeException();
    }
    long start = System.nanoTime();
    WatchStream.Signal signal = stream.poll(timeout);
    if (signal == null) {
      onSilence(System.nanoTime() - start);
      return null;
    }
    if (signal.end() != null) {
      throw signal.end().asRuntimeException();
    }
    resetSilence();
    failures.clear();
    WatchResponse response = signal.response();
    if (!response.getCanceled() && !response.getCreated()) {
      lastResponseNanos = System.nanoTime();
      refusals = 0;
      timeoutDoublings = 0;
      failureLogged = false;
      backoff.succeeded();
    }
    // A proxy takes a watch for up to date after its first batch of old revisions. If it then
    // merges it with another client's watch, the later batches are lost.
    stale =
        kind() != EtcdMember.Kind.MEMBER && revisionsIn(response) >= WatchStream.BATCH_REVISIONS;
    return response;
  }

  private static long revisionsIn(WatchResponse response) {
    return response.getEventsList().stream()
        .mapToLong(each -> each.getKv().getModRevision())
        .distinct()
        .count();
  }

  EtcdMember.Kind kind() {
    return members.get(selector.current()).member().kind();
  }

  @Override
  public int buffered() {
    return stream.buffered();
  }

  @Override
  public boolean isStale() {
    return stale;
  }

  private void resetSilence() {
    silentNanos = 0;
    progressDueNanos = progressIntervalNanos;
  }

  private void onSilence(long waitedNanos) {
    silentNanos += waitedNanos;
    EtcdMember.Kind kind = stream.created() ? kind() : EtcdMember.Kind.UNKNOWN;
    if (kind == EtcdMember.Kind.PROXY) {
      // A proxy reports neither progress nor that etcd has cancelled the watch, so only a new watch
      // can tell an idle range from a dead watch.
      stale = Duration.ofNanos(silentNanos).compareTo(timeouts.proxy()) > 0;
      return;
    }
    long timeoutNanos = timeouts.failure().toNanos() << timeoutDoublings;
    if (silentNanos > progressIntervalNanos + timeoutNanos) {
      timeoutDoublings = Math.min(timeoutDoublings + 1, MAX_DOUBLINGS);
      throw Status.DEADLINE_EXCEEDED.withDescription("the watch is silent").asRuntimeException();
    }
    // Only a member may get this request, because the proxy of etcd 3.4 crashes on it.
    if (silentNanos >= progressDueNanos && kind == EtcdMember.Kind.MEMBER) {
      stream.requestProgress();
      progressDueNanos = silentNanos + progressIntervalNanos;
    }
  }

  @Override
  public void recover(Status failure) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    closeWatch();
    EtcdMember member = members.get(selector.current()).member();
    boolean tooLarge = EtcdErrors.contains(failure, "exceeds maximum size");
    boolean futureRevision = EtcdErrors.isLost(failure);
    failures.add(selector.current(), failure);
    boolean isPermanent =
        EtcdErrors.isRefusedByProxy(failure)
            ? failures.areAllRefusals()
            : EtcdErrors.isPermanent(failure) && !futureRevision;
    if ((tooLarge || isPermanent) && ++refusals >= MAX_REFUSALS) {
      throw refused(member, failure, tooLarge);
    }
    if (!failureLogged) {
      LOG.info("etcd member {}: {}; trying the next member", member, EtcdErrors.text(failure));
      failureLogged = true;
    }
    members.get(selector.current()).reconnect(generation, failure);
    selector.advance();
    long now = System.nanoTime();
    long pauseNanos = backoff.failed(now);
    if (backoff.exhausted(now)) {
      // Retries never end. Reset the backoff, so that the error is logged once per period.
      backoff.succeeded();
      LOG.error(EtcdErrors.unreachable("etcd " + members, backoff.limit(), failure).getMessage());
    }
    closed.await(pauseNanos, TimeUnit.NANOSECONDS);
  }

  private RsmException refused(EtcdMember member, Status failure, boolean tooLarge) {
    String name = keys.first().isEmpty() ? "all keys" : "the prefix " + KeyText.of(keys.first());
    if (tooLarge) {
      return RsmException.fatal(
          "etcd member %s sends a message for %s that is too large (%s). Raise %s."
              .formatted(member, name, EtcdErrors.text(failure), EtcdConfig.MAX_MESSAGE));
    }
    if (failure.getCode() == Status.Code.PERMISSION_DENIED) {
      return RsmException.fatal(
          "etcd member %s does not let the user read %s (permission denied). Grant that to a role of %s, or choose other keys."
              .formatted(member, name, EtcdConfig.USER));
    }
    return EtcdErrors.refused("Reading " + name, "member " + member, failure);
  }

  private void closeWatch() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  @Override
  public void close() {
    closed.countDown();
    WatchStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
