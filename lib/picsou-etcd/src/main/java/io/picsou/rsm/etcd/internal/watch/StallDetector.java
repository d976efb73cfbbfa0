package io.picsou.rsm.etcd.internal.watch;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.etcd.EtcdConfig;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.internal.Backoff;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Tells a watch that has stalled from one that has nothing to say: when the watch is silent for too
 * long, it asks the member for its revision, off the reader's thread. A member that lags behind its
 * cluster is not in trouble: its own revision counts, so the question is a serializable read.
 *
 * <p>A member that is not even as far as the log was read either catches up, or its cluster was
 * restored or wiped. Only the whole cluster can tell, so then the question is a linearizable read.
 * Without a quorum it stays open. Not thread-safe.
 */
final class StallDetector {
  /** How often a question under way is looked at. */
  private static final long POLL_NANOS = 20_000_000;

  /** How often the patience doubles: a huge first response may take its time. */
  private static final int MAX_DOUBLINGS = 5;

  private static final RangeRequest ANY_KEY =
      RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).build();

  private final EtcdMember member;
  private final WatchErrors errors;
  private final Backoff retry;
  private final long requestNanos;
  private final long stallNanos;
  private long silentSinceNanos;
  private boolean behind;
  private boolean memberLags;
  private boolean urgent;
  private int stalls;
  private ListenableFuture<RangeResponse> question;

  StallDetector(EtcdConfig config, EtcdMember member, WatchErrors errors, Backoff retry) {
    this.member = member;
    this.errors = errors;
    this.retry = retry;
    this.requestNanos = config.getDuration(EtcdConfig.REQUEST_TIMEOUT).toNanos();
    this.stallNanos = config.getDuration(EtcdConfig.STALL_TIMEOUT).toNanos();
  }

  /** A new watch was opened. */
  void opened() {
    silentSinceNanos = System.nanoTime();
    behind = false;
    memberLags = false;
    urgent = false;
    question = null;
  }

  /** The watch has responded, while the log was read up to a revision. */
  void heard(WatchResponse response, long lastRead) {
    opened();
    memberIsAt(response.getHeader().getRevision(), lastRead);
    if (response.getEventsCount() > 0) {
      stalls = 0;
    }
    if (stalls == 0) {
      retry.succeeded();
    }
  }

  private void memberIsAt(long revision, long lastRead) {
    boolean lags = revision < lastRead;
    urgent = lags && !memberLags;
    memberLags = lags;
  }

  /** How long the watch may stay silent until the next {@link #check}. */
  long nextCheckNanos(boolean created) {
    return question != null ? POLL_NANOS : silentSinceNanos + patience(created) - System.nanoTime();
  }

  private long patience(boolean created) {
    if (urgent) {
      return 0;
    }
    return created ? stallNanos << Math.min(stalls, MAX_DOUBLINGS) : requestNanos;
  }

  /**
   * Looks after a watch that said nothing; returns what is wrong with it, null if nothing is.
   *
   * @throws RsmException if the cluster has gone back behind the last revision that was read
   */
  Status check(boolean created, long lastRead) {
    if (question != null && question.isDone()) {
      return judge(lastRead);
    }
    if (nextCheckNanos(created) > 0) {
      return null;
    }
    if (!created) {
      return Status.DEADLINE_EXCEEDED.withDescription("no answer to the watch request");
    }
    urgent = false;
    question = member.kvAsync().range(ANY_KEY.toBuilder().setSerializable(!memberLags).build());
    return null;
  }

  private Status judge(long lastRead) {
    Future<RangeResponse> answer = question;
    question = null;
    silentSinceNanos = System.nanoTime();
    try {
      long revision = answer.get().getHeader().getRevision();
      if (revision > lastRead) {
        return stillBehind(revision, lastRead + 1);
      }
      if (memberLags && revision < lastRead) {
        throw errors.wentBack(lastRead, revision);
      }
      memberIsAt(revision, lastRead);
      stalls = 0;
      behind = false;
      retry.succeeded();
      return null;
    } catch (ExecutionException | CancellationException e) {
      Status status = Status.fromThrowable(e);
      return memberLags && lacksQuorum(status) ? null : status;
    } catch (InterruptedException e) {
      throw new IllegalStateException("waited for an answer that is there", e);
    }
  }

  /** Also true if the member is gone, which ends the watch anyway. */
  private static boolean lacksQuorum(Status status) {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || status.getCode() == Status.Code.UNAVAILABLE;
  }

  /** The watch gets as much time again before it is called stalled. */
  private Status stillBehind(long revision, long cursor) {
    if (!behind) {
      behind = true;
      return null;
    }
    stalls++;
    return Status.ABORTED.withDescription(
        "the watch is silent before revision " + cursor + " and the member is at " + revision);
  }
}
