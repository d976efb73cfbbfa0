package io.picsou.rsm.etcd;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import io.picsou.rsm.etcd.internal.client.EtcdErrors;
import io.picsou.rsm.etcd.internal.client.EtcdMember;
import io.picsou.rsm.internal.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to a cluster by any of its members: to the same one while it answers, to the next
 * one after a failure. A request may reach etcd more than once, so it has to be one that may. Not
 * thread-safe, but for {@link #close}.
 */
public final class EtcdRequests implements EtcdCaller, AutoCloseable {
  /** How many requests callers should pass at once to the methods that take several. */
  public static final int MAX_IN_FLIGHT = 256;

  private static final Logger LOG = LoggerFactory.getLogger(EtcdRequests.class);

  private static final long FIRST_ANSWER_BYTES = 100_000;
  private static final long MOST_ANSWER_BYTES = 1_600_000;

  private final List<EtcdMember> members;
  private final boolean logsIn;
  private final Duration patience;
  private final Backoff retry;
  private final CountDownLatch closed = new CountDownLatch(1);
  private int current;

  /** How large an answer may be for the time that it gets; grows when one has taken too long. */
  private long answerBytes;

  private Object sent;
  private boolean repeated;
  private ListenableFuture<?> answer;
  private Status trouble;
  private long retryAtNanos;
  private long sinceNanos;

  /**
   * Prepares connections to all members that the settings name.
   *
   * @param patience how long one {@link #call} waits for an answer
   */
  public EtcdRequests(EtcdConfig config, Duration patience) {
    this.members = config.endpoints().stream().map(e -> new EtcdMember(config, e)).toList();
    this.logsIn = !config.user().isEmpty();
    this.patience = patience;
    this.retry = config.backoff();
  }

  /**
   * Sends a transaction until it is answered. A call that is repeated after its patience ran out
   * takes up the request that is still under way, so a slow cluster gets its time.
   *
   * @param what names the transaction in errors
   * @throws UnansweredException if no member has failed, and none has answered
   * @throws RsmException if it is refused for good, or (retriable) members fail
   */
  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return call(what, request, member -> member.kvLater(request.getSerializedSize()).txn(request));
  }

  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return call(what, request, member -> member.kvLater(answerBytes).range(request));
  }

  /** As many {@link #range}, all under way at the same time; null for what was compacted. */
  public List<RangeResponse> ranges(String what, List<RangeRequest> requests)
      throws InterruptedException {
    return requests.isEmpty() ? List.of() : callAll(what, requests, this::one);
  }

  /**
   * Sends several transactions at once, in no particular order. A retry sends all of them again.
   */
  public List<TxnResponse> calls(String what, List<TxnRequest> requests)
      throws InterruptedException {
    return callAll(
        what, requests, (member, each) -> member.kvLater(each.getSerializedSize()).txn(each));
  }

  /** The status of one member. */
  public StatusResponse status() throws InterruptedException {
    StatusRequest request = StatusRequest.getDefaultInstance();
    return call("reading the status", request, member -> member.maintenanceLater().status(request));
  }

  /**
   * Discards the history before a revision.
   *
   * @throws LostPlaceException if that revision is compacted already
   */
  public void compact(long revision) throws InterruptedException {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    call("compacting", request, member -> member.kvLater().compact(request));
  }

  <Q, A> List<A> callAll(
      String what, List<Q> requests, BiFunction<EtcdMember, Q, ListenableFuture<A>> send)
      throws InterruptedException {
    return call(
        what,
        requests,
        member -> all(requests.stream().map(each -> send.apply(member, each)).toList()));
  }

  private ListenableFuture<RangeResponse> one(EtcdMember member, RangeRequest request) {
    return Futures.catching(
        member.kvLater(answerBytes).range(request),
        StatusRuntimeException.class,
        failure -> {
          if (EtcdErrors.isLost(failure.getStatus())) {
            return null;
          }
          throw failure;
        },
        MoreExecutors.directExecutor());
  }

  /** Other than {@link Futures#allAsList} it does not log it if several fail. */
  private static <T> ListenableFuture<List<T>> all(List<ListenableFuture<T>> answers) {
    return Futures.whenAllComplete(answers)
        .call(
            () -> {
              List<T> done = new ArrayList<>();
              for (ListenableFuture<T> each : answers) {
                done.add(Futures.getDone(each));
              }
              return done;
            },
            MoreExecutors.directExecutor());
  }

  /**
   * As the other {@code call}, for any other request.
   *
   * @param request equals the one before if this is a repeated call
   */
  <T> T call(String what, Object request, Function<EtcdMember, ListenableFuture<T>> send)
      throws InterruptedException {
    long begin = System.nanoTime();
    if (sent == null) {
      sinceNanos = begin;
    }
    long deadline = begin + patience.toNanos();
    while (true) {
      pause(what, deadline);
      if (answer == null || !request.equals(sent)) {
        dropAnswer();
        repeated = request.equals(sent);
        sent = request;
        answer = send.apply(members.get(current));
      }
      try {
        long left = Math.max(0, deadline - System.nanoTime());
        @SuppressWarnings("unchecked") // Equal requests are sent by the same function.
        T response = (T) answer.get(left, TimeUnit.NANOSECONDS);
        settled();
        return response;
      } catch (TimeoutException e) {
        throw unanswered(what);
      } catch (ExecutionException e) {
        answer = null;
        failed(what, Status.fromThrowable(e.getCause()));
      }
    }
  }

  @Override
  public boolean repeated() {
    return repeated;
  }

  /** Waits until the next attempt is due. */
  private void pause(String what, long deadline) throws InterruptedException {
    long now = System.nanoTime();
    if (trouble == null || retryAtNanos - now <= 0) {
      return;
    }
    if (closed.await(Math.min(retryAtNanos, deadline) - now, TimeUnit.NANOSECONDS)) {
      throw new RsmException(what + " was abandoned: closed", true, trouble.asException());
    }
    if (deadline - retryAtNanos < 0) {
      throw unanswered(what);
    }
  }

  private void dropAnswer() {
    if (answer != null) {
      answer.cancel(true);
    }
  }

  private void settled() {
    sent = null;
    answer = null;
    trouble = null;
    retry.succeeded();
  }

  private void failed(String what, Status status) {
    EtcdMember member = members.get(current);
    boolean loginHelps = logsIn && EtcdErrors.needsLogin(status);
    if (EtcdErrors.hopeless(status) && !loginHelps) {
      settled();
      throw EtcdErrors.refused(what, "member " + member, status);
    }
    if (trouble == null) {
      LOG.info("etcd member {}: {}; retrying", member, EtcdErrors.text(status));
    }
    trouble = status;
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      answerBytes = Math.min(MOST_ANSWER_BYTES, Math.max(FIRST_ANSWER_BYTES, 2 * answerBytes));
    }
    long now = System.nanoTime();
    retryAtNanos = now + retry.failed(now);
    member.refresh(status);
    if (!loginHelps) {
      current = (current + 1) % members.size();
    }
  }

  private RsmException unanswered(String what) {
    if (trouble == null) {
      return new UnansweredException(what + " has no answer yet from etcd " + members);
    }
    Duration since = Duration.ofNanos(System.nanoTime() - sinceNanos);
    return EtcdErrors.unanswered(what, "etcd " + members, since, trouble);
  }

  @Override
  public void close() {
    closed.countDown();
    members.forEach(EtcdMember::close);
  }

  @Override
  public String toString() {
    return members.toString();
  }
}
