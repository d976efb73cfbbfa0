package io.picsou.etcd.client.watch;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.common.Backoff;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.connection.EtcdMember;
import io.picsou.rsm.RsmException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Distinguishes a stalled watch from an idle one.
 *
 * <p>When the watch has been silent for too long, the detector asynchronously probes the member for
 * its revision. If the member is ahead of the reader twice in a row, the watch has stalled. The
 * probe is a serializable read, because a member that merely lags behind its cluster is healthy.
 *
 * <p>A member that is below the last revision that was read is either catching up, or its cluster
 * was restored or wiped. Only the quorum knows which, so the probe is then a linearizable read.
 * Without a quorum, the detector keeps waiting. Not thread-safe.
 */
final class StallDetector {
  /** How often a pending probe is checked for its result. */
  private static final long POLL_NANOS = 20_000_000;

  /**
   * The timeout doubles after each stall, up to this many times, because a huge first response can
   * be slow.
   */
  private static final int MAX_DOUBLINGS = 5;

  private static final RangeRequest ANY_KEY =
      RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).build();

  private final EtcdMember member;
  private final WatchErrors errors;
  private final Backoff backoff;
  private final long requestNanos;
  private final long stallNanos;
  private long silentSinceNanos;
  private boolean watchBehind;
  private boolean memberLags;
  private boolean probeNow;
  private int stalls;
  private ListenableFuture<RangeResponse> probe;

  StallDetector(EtcdConfig config, EtcdMember member, WatchErrors errors, Backoff backoff) {
    this.member = member;
    this.errors = errors;
    this.backoff = backoff;
    this.requestNanos = config.getDuration(EtcdConfig.REQUEST_TIMEOUT).toNanos();
    this.stallNanos = config.getDuration(EtcdConfig.STALL_TIMEOUT).toNanos();
  }

  /** Restarts the timeout, for a new watch. */
  void reset() {
    silentSinceNanos = System.nanoTime();
    watchBehind = false;
    memberLags = false;
    probeNow = false;
    probe = null;
  }

  /** Records a response of the watch, at a time when the log was read up to {@code lastRead}. */
  void onResponse(WatchResponse response, long lastRead) {
    reset();
    updateMemberRevision(response.getHeader().getRevision(), lastRead);
    if (response.getEventsCount() > 0) {
      stalls = 0;
    }
    if (stalls == 0) {
      backoff.succeeded();
    }
  }

  private void updateMemberRevision(long revision, long lastRead) {
    boolean lags = revision < lastRead;
    probeNow = lags && !memberLags;
    memberLags = lags;
  }

  /** Returns the time until the next {@link #check} is due. */
  long nextCheckNanos(boolean created) {
    return probe != null
        ? POLL_NANOS
        : silentSinceNanos + timeoutNanos(created) - System.nanoTime();
  }

  private long timeoutNanos(boolean created) {
    if (probeNow) {
      return 0;
    }
    return created ? stallNanos << Math.min(stalls, MAX_DOUBLINGS) : requestNanos;
  }

  /**
   * Checks a silent watch. Returns why it must be reopened, or null if it is healthy so far.
   *
   * @param created whether etcd has confirmed the watch
   * @throws RsmException if the cluster has gone back to before the last revision that was read
   */
  Status check(boolean created, long lastRead) {
    if (probe != null && probe.isDone()) {
      return evaluateProbe(lastRead);
    }
    if (nextCheckNanos(created) > 0) {
      return null;
    }
    if (!created) {
      return Status.DEADLINE_EXCEEDED.withDescription("no answer to the watch request");
    }
    probeNow = false;
    probe = member.kvAsync().range(ANY_KEY.toBuilder().setSerializable(!memberLags).build());
    return null;
  }

  private Status evaluateProbe(long lastRead) {
    Future<RangeResponse> response = probe;
    probe = null;
    silentSinceNanos = System.nanoTime();
    try {
      long revision = response.get().getHeader().getRevision();
      if (revision > lastRead) {
        return onWatchBehind(revision, lastRead + 1);
      }
      if (memberLags && revision < lastRead) {
        throw errors.wentBack(lastRead, revision);
      }
      updateMemberRevision(revision, lastRead);
      stalls = 0;
      watchBehind = false;
      backoff.succeeded();
      return null;
    } catch (ExecutionException | CancellationException e) {
      Status status = Status.fromThrowable(e);
      return memberLags && lacksQuorum(status) ? null : status;
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted although the probe was complete", e);
    }
  }

  /** Also true if the member is gone, which ends the watch anyway. */
  private static boolean lacksQuorum(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || status.getCode() == Status.Code.UNAVAILABLE;
  }

  /** Gives the watch one more timeout before it counts as stalled. */
  private Status onWatchBehind(long revision, long nextRevision) {
    if (!watchBehind) {
      watchBehind = true;
      return null;
    }
    stalls++;
    return Status.ABORTED.withDescription(
        "the watch is silent before revision "
            + nextRevision
            + " and the member is at "
            + revision);
  }
}
