package io.picsou.etcd.client.connection;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.picsou.common.Backoff;
import io.picsou.common.Timer;
import io.picsou.etcd.client.EtcdCaller;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.rsm.RsmException;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to an etcd cluster, with retries and failover. It uses one member until that
 * member fails or hangs. A request may reach etcd more than once, so it must be safe to repeat. Not
 * thread-safe, except for {@link #close}.
 */
public final class KvClient implements EtcdCaller, AutoCloseable {
  /** How many requests callers should pass at once to the methods that take several. */
  public static final int MAX_IN_FLIGHT = 256;

  private static final Logger LOG = LoggerFactory.getLogger(KvClient.class);

  private static final long MIN_RESPONSE_ALLOWANCE = 100_000;
  private static final long MAX_RESPONSE_ALLOWANCE = 1_600_000;

  private final EtcdConfig config;
  private final List<EtcdMember> members;
  private final boolean authenticates;
  private final Duration contactTimeout;
  private final Duration timeout;
  private final Backoff backoff;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final MemberSelector selector;
  private final EndpointFailures failures;

  /**
   * The response size that the deadline of a read allows for. It doubles after each timeout, so
   * that large responses get through a slow link.
   */
  private long responseAllowanceBytes;

  /** The request that has no final result yet, or null. */
  private Object pendingRequest;

  /** The responses so far if the pending request is a list, or null. */
  private ConcurrentRequests<?> pendingBatch;

  /** How many of those requests had succeeded at the last failure. */
  private long batchSuccesses;

  /** The limit with which the pending read was last sent. */
  private long pageLimit;

  /** Whether the last call has had a response. */
  private boolean hasContact;

  /** How often the pending request may have reached etcd. A proxy's refusal does not count. */
  private long deliveries;

  private boolean repeated;
  private ListenableFuture<?> pendingResponse;
  private Status lastFailure;
  private final Timer retry = Timer.start(Duration.ZERO);
  private Timer firstAttempt;

  /**
   * After this time without a response, the client checks whether its member hangs. A request that
   * replaces an unanswered one does not reset it.
   */
  private final Timer overdue = Timer.start(Duration.ofSeconds(1));

  /**
   * Creates lazy connections to all members in the settings.
   *
   * @param timeout how long one {@link #call} waits for a response
   */
  public KvClient(EtcdConfig config, Duration timeout) {
    this(config, timeout, timeout);
  }

  /**
   * Creates a client that waits longer for a cluster that has responded than for one that is down.
   *
   * @param contactTimeout applies until the first response, and again after a call has timed out
   * @param timeout applies otherwise, unless it is shorter
   */
  public KvClient(EtcdConfig config, Duration contactTimeout, Duration timeout) {
    this.config = config;
    this.members = config.endpoints().stream().map(e -> new EtcdMember(config, e)).toList();
    this.authenticates = !config.user().isEmpty();
    this.contactTimeout = contactTimeout;
    this.timeout = Comparators.max(contactTimeout, timeout);
    this.backoff = EtcdMember.backoff(config);
    this.selector = new MemberSelector(config);
    this.failures = new EndpointFailures(members.size());
  }

  /**
   * Sends a transaction, and retries until there is a response or the timeout expires. If the
   * caller then repeats the call, it waits for the request that is still in flight instead of
   * sending a new one, so that a slow cluster can finish.
   *
   * @param what describes the transaction in error messages
   * @throws UnansweredException if the timeout expires although no member has failed
   * @throws RsmException if etcd or the proxies of all endpoints reject the request permanently,
   *     or, as a retriable exception, if members keep failing
   */
  @Override
  public TxnResponse call(String what, TxnRequest request) throws InterruptedException {
    return call(what, request, member -> member.kvAsync(request.getSerializedSize()).txn(request));
  }

  /**
   * Sends a transaction that must not reach etcd twice. The result is empty if a retry would be
   * needed, and the transaction may then still commit.
   */
  public Optional<TxnResponse> callOnce(String what, TxnRequest request)
      throws InterruptedException {
    return Optional.ofNullable(
        call(
            what,
            request,
            member ->
                deliveries > 0
                    ? Futures.<TxnResponse>immediateFuture(null)
                    : member.kvAsync(request.getSerializedSize()).txn(request)));
  }

  /** Reads keys. If a page is too large for this client, the retries have a lower limit. */
  @Override
  public RangeResponse range(String what, RangeRequest request) throws InterruptedException {
    return call(
        what, request, member -> member.kvAsync(responseAllowanceBytes).range(shrunk(request)));
  }

  private RangeRequest shrunk(RangeRequest request) {
    if (!repeated) {
      pageLimit = request.getLimit();
    } else if (pageLimit > 1 && lastFailure != null && EtcdErrors.isResponseTooLarge(lastFailure)) {
      pageLimit = Math.max(1, pageLimit / 4);
    }
    return request.toBuilder().setLimit(pageLimit).build();
  }

  /**
   * Sends several reads concurrently. The response is null for a revision that is compacted or in
   * the future.
   */
  public List<RangeResponse> ranges(String what, List<RangeRequest> requests)
      throws InterruptedException {
    return requests.isEmpty() ? List.of() : callAll(what, requests, this::rangeUnlessCompacted);
  }

  /**
   * Sends several transactions at once, in no particular order. A retry sends only those without a
   * response.
   */
  public List<TxnResponse> calls(String what, List<TxnRequest> requests)
      throws InterruptedException {
    return callAll(
        what, requests, (member, each) -> member.kvAsync(each.getSerializedSize()).txn(each));
  }

  /**
   * Like {@link #calls}, for transactions that return keys. The response is null if it exceeds the
   * given size.
   */
  public List<TxnResponse> callsUnlessTooLarge(String what, List<TxnRequest> requests, int maxBytes)
      throws InterruptedException {
    return callAll(
        what,
        requests,
        (member, each) ->
            nullIf(
                EtcdErrors::isResponseTooLarge,
                member
                    .kvAsync(each.getSerializedSize() + responseAllowanceBytes)
                    .withMaxInboundMessageSize(maxBytes)
                    .txn(each)));
  }

  /**
   * Makes the next request replace an unanswered one, even if they are equal. A caller needs that
   * if responses from before this moment would be out of date.
   */
  public void discardUnanswered() {
    if (pendingRequest != null) {
      pendingRequest = new Object();
    }
  }

  /** Returns the index of the current member, which may change with any request. */
  public int currentMember() {
    return selector.current();
  }

  /** Returns the status of the current member. */
  public StatusResponse status() throws InterruptedException {
    StatusRequest request = StatusRequest.getDefaultInstance();
    return call("reading the status", request, member -> member.maintenanceAsync().status(request));
  }

  /** Reads the metrics of the current member on another thread, without retries. */
  public CompletableFuture<MemberMetrics> metrics() {
    String url = config.endpoints().get(selector.current());
    return CompletableFuture.supplyAsync(
        () -> MemberMetrics.read(config, url),
        task -> {
          Thread thread = new Thread(task, "picsou-etcd-metrics");
          thread.setDaemon(true);
          thread.start();
        });
  }

  /**
   * Returns whether the cluster has authentication enabled. etcd 3.4 reveals that only to a login.
   */
  public boolean hasAuthentication() throws InterruptedException {
    AuthenticateRequest login =
        authenticates ? EtcdMember.loginRequest(config) : AuthenticateRequest.getDefaultInstance();
    return call("logging in", login, member -> member.hasAuthentication(login));
  }

  /**
   * Returns whether a cluster that admits these settings rejects them without their client
   * certificate. Only an explicit rejection counts, so it fails if no member responds.
   */
  public static boolean requiresCertificate(EtcdConfig config) throws InterruptedException {
    if (config.clientCertificates().isEmpty()) {
      return false;
    }
    Duration timeout =
        config.getDuration(EtcdConfig.REQUEST_TIMEOUT).multipliedBy(config.endpoints().size());
    String what = "the request without a client certificate";
    try (KvClient stranger = new KvClient(config.withoutCredentials(), timeout)) {
      return stranger.call(what, what, EtcdMember::rejectsConnection);
    }
  }

  /**
   * Discards the history before a revision.
   *
   * @throws HistoryUnavailableException if that revision is compacted already
   */
  public void compact(long revision) throws InterruptedException {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    call("compacting", request, member -> member.kvAsync().compact(request));
  }

  <Q, A> List<A> callAll(
      String what, List<Q> requests, BiFunction<EtcdMember, Q, ListenableFuture<A>> send)
      throws InterruptedException {
    return call(
        what,
        requests,
        member ->
            this.<A>concurrentRequests(requests.size())
                .send(index -> send.apply(member, requests.get(index))));
  }

  /** Returns the responses so far if the pending request is repeated, and otherwise none. */
  @SuppressWarnings("unchecked") // Equal requests are sent by the same function.
  private <A> ConcurrentRequests<A> concurrentRequests(int count) {
    if (pendingBatch == null) {
      pendingBatch = new ConcurrentRequests<>(count);
      batchSuccesses = 0;
    }
    return (ConcurrentRequests<A>) pendingBatch;
  }

  private ListenableFuture<RangeResponse> rangeUnlessCompacted(
      EtcdMember member, RangeRequest request) {
    return nullIf(EtcdErrors::isLost, member.kvAsync(responseAllowanceBytes).range(request));
  }

  private static <T> ListenableFuture<T> nullIf(
      Predicate<Status> isExpected, ListenableFuture<T> response) {
    return Futures.catching(
        response,
        StatusRuntimeException.class,
        failure -> {
          if (isExpected.test(failure.getStatus())) {
            return null;
          }
          throw failure;
        },
        MoreExecutors.directExecutor());
  }

  /**
   * Sends any request, with the retries of {@link #call(String, TxnRequest)}.
   *
   * @param request identifies the request. If it equals the pending one, the call resumes waiting
   *     for that.
   */
  <T> T call(String what, Object request, Function<EtcdMember, ListenableFuture<T>> send)
      throws InterruptedException {
    Timer deadline = Timer.start(hasContact ? timeout : contactTimeout);
    if (pendingRequest == null) {
      firstAttempt = deadline;
    }
    hasContact = false;
    while (true) {
      awaitBackoff(what, deadline);
      if (pendingResponse == null || !request.equals(pendingRequest)) {
        if (selector.isKnownToHang()) {
          leaveHungMember();
        }
        if (pendingResponse == null || pendingResponse.isDone()) {
          overdue.reset();
        }
        cancelPending();
        repeated = request.equals(pendingRequest);
        pendingRequest = request;
        if (!repeated) {
          pendingBatch = null;
          deliveries = 0;
          failures.clear();
        }
        pendingResponse = send.apply(members.get(selector.current()));
        deliveries++;
      }
      try {
        long waitNanos = Math.min(deadline.remainingNanos(), MemberSelector.POLL.toNanos());
        @SuppressWarnings("unchecked") // Equal requests are sent by the same function.
        T response = (T) pendingResponse.get(waitNanos, TimeUnit.NANOSECONDS);
        onCompleted();
        return response;
      } catch (TimeoutException e) {
        if (overdue.isExpired() && selector.checkForHang()) {
          leaveHungMember();
        } else if (deadline.isExpired()) {
          throw unanswered(what);
        }
      } catch (ExecutionException e) {
        pendingResponse = null;
        onFailure(what, Status.fromThrowable(e.getCause()));
      }
    }
  }

  @Override
  public boolean repeated() {
    return repeated;
  }

  /** Waits until the next attempt is due. */
  private void awaitBackoff(String what, Timer deadline) throws InterruptedException {
    long pause = retry.remainingNanos();
    if (lastFailure == null || pause == 0) {
      return;
    }
    long left = deadline.remainingNanos();
    if (closed.await(Math.min(pause, left), TimeUnit.NANOSECONDS)) {
      throw new RsmException(what + " was abandoned: closed", true, lastFailure.asException());
    }
    if (left < pause) {
      throw unanswered(what);
    }
  }

  /** This counts as no failure and needs no backoff, because another member has just responded. */
  private void leaveHungMember() {
    cancelPending();
    pendingResponse = null;
    failures.add(selector.current(), Status.UNAVAILABLE);
    members.get(selector.current()).reconnect(Status.UNAVAILABLE);
    selector.advance();
  }

  private void cancelPending() {
    if (pendingResponse != null) {
      pendingResponse.cancel(true);
    }
  }

  private void onCompleted() {
    hasContact = true;
    pendingRequest = null;
    pendingBatch = null;
    pendingResponse = null;
    lastFailure = null;
    backoff.succeeded();
  }

  private void onFailure(String what, Status status) {
    EtcdMember member = members.get(selector.current());
    boolean loginHelps = authenticates && EtcdErrors.needsLogin(status);
    boolean isFromProxy = EtcdErrors.isRefusedByProxy(status);
    boolean isFirstFailure = failures.at(selector.current()) == null;
    failures.add(selector.current(), status);
    if (EtcdErrors.isPermanent(status) && !loginHelps && !isFromProxy) {
      throw refused(what, selector.current());
    }
    if (failures.tooLargeAt().isPresent() || failures.areAllRefusals()) {
      throw refused(what, failures.tooLargeAt().orElse(selector.current()));
    }
    if (lastFailure == null) {
      LOG.info("etcd member {}: {}; retrying", member, EtcdErrors.text(status));
    }
    lastFailure = status;
    if (isFromProxy) {
      deliveries--;
      // The first round needs no backoff, which would delay each split of a large request.
      if (isFirstFailure) {
        selector.advance();
        return;
      }
    }
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      responseAllowanceBytes =
          Math.min(
              MAX_RESPONSE_ALLOWANCE, Math.max(MIN_RESPONSE_ALLOWANCE, 2 * responseAllowanceBytes));
    }
    if (pendingBatch != null && pendingBatch.successes() > batchSuccesses) {
      batchSuccesses = pendingBatch.successes();
      backoff.succeeded();
    }
    retry.reset(Duration.ofNanos(backoff.failed(System.nanoTime())));
    member.reconnect(status);
    if (!loginHelps) {
      selector.advance();
    }
  }

  /** Ends the pending request with its last failure at an endpoint. */
  private RsmException refused(String what, int endpoint) {
    onCompleted();
    return EtcdErrors.refused(what, "member " + members.get(endpoint), failures.at(endpoint));
  }

  private RsmException unanswered(String what) {
    if (lastFailure == null) {
      return new UnansweredException(what + " has no answer yet from etcd " + members);
    }
    return EtcdErrors.unanswered(what, "etcd " + members, firstAttempt.elapsed(), lastFailure);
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
