package io.picsou.etcd.client.connection;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import io.picsou.etcd.client.EtcdConfig;
import io.picsou.etcd.client.FakeMember;
import io.picsou.etcd.client.keys.Requests;
import io.picsou.rsm.RsmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fake member fails requests as gRPC does when a proxy answers in its place. */
class HttpProxyTest {
  private static final RangeRequest READ = RangeRequest.getDefaultInstance();

  /** Returns a member that serves only every n-th read, and repeats its limit as the count. */
  private static FakeMember serving(int n, int status) throws Exception {
    AtomicInteger reads = new AtomicInteger();
    return new FakeMember(
        observer -> {},
        (request, observer) -> {
          if (reads.incrementAndGet() % n == 0) {
            observer.onNext(RangeResponse.newBuilder().setCount(request.getLimit()).build());
            observer.onCompleted();
          } else {
            observer.onError(
                GrpcUtil.httpStatusToGrpcStatus(status)
                    .augmentDescription("<h1>permission denied</h1>")
                    .asException());
          }
        });
  }

  /** Returns a member that fails all reads and transactions. */
  private static FakeMember failing(int status) throws Exception {
    Status failure = GrpcUtil.httpStatusToGrpcStatus(status);
    return new FakeMember(
        observer -> observer.onError(failure.asException()),
        (request, observer) -> observer.onError(failure.asException()));
  }

  private static KvClient client(FakeMember... members) {
    String endpoints = Stream.of(members).map(FakeMember::endpoint).collect(joining(","));
    return new KvClient(
        EtcdConfig.of(Map.of(EtcdConfig.ENDPOINTS, endpoints, EtcdConfig.RETRY_BACKOFF, "1")),
        Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 404, 413})
  void anotherEndpointServesWhatOneProxyRefuses(int status) throws Exception {
    try (FakeMember refusing = failing(status);
        FakeMember member = serving(1, 0);
        KvClient client = client(refusing, member)) {
      client.range("reading", READ);
      client.range("reading", READ);

      assertThat(refusing.asked).hasValue(1);
      assertThat(member.asked).hasValue(2);
    }
  }

  @Test
  void aRefusalIsNotFinalWhileAnotherEndpointIsUnavailable() throws Exception {
    try (FakeMember refusing = failing(403);
        FakeMember recovering = serving(3, 503);
        KvClient client = client(refusing, recovering)) {
      client.range("reading", READ);

      assertThat(recovering.asked).hasValue(3);
    }
  }

  @Test
  void aRequestFailsWhenAllEndpointsHaveRefusedIt() throws Exception {
    try (FakeMember first = failing(403);
        FakeMember second = failing(404);
        KvClient client = client(first, second)) {
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(() -> client.range("reading", READ))
          .matches(e -> !e.retriable());
      assertThatExceptionOfType(RsmException.class)
          .as("a refused transaction has not reached etcd, so it can be sent again")
          .isThrownBy(() -> client.callOnce("writing", TxnRequest.getDefaultInstance()))
          .matches(e -> !e.retriable());

      assertThat(first.asked).hasValue(2);
      assertThat(second.asked).hasValue(2);
    }
  }

  @Test
  void aTransactionThatMayHaveArrivedIsSentOnlyOnce() throws Exception {
    try (FakeMember refusing = failing(403);
        FakeMember uncertain = failing(504);
        KvClient client = client(refusing, uncertain)) {
      assertThat(client.callOnce("writing", TxnRequest.getDefaultInstance())).isEmpty();

      // It is asked again if the other endpoint is slow to connect.
      assertThat(refusing.asked).hasPositiveValue();
      assertThat(uncertain.asked).hasValue(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 503})
  void aLargeRequestCanBeSplitIfNoOtherEndpointTakesIt(int other) throws Exception {
    try (FakeMember limited = failing(413);
        FakeMember second = failing(other);
        KvClient client = client(limited, second)) {
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(() -> client.range("reading", READ))
          .matches(e -> !e.retriable() && EtcdErrors.exceedsLimit(Status.fromThrowable(e)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 400, 401, 403, 404, 405, 413, 431, 501})
  void aPermanentStatusNamesTheProxy(int status) throws Exception {
    try (FakeMember member = serving(2, status);
        KvClient client = client(member)) {
      assertThatExceptionOfType(RsmException.class)
          .isThrownBy(() -> client.range("reading", READ))
          .withMessageContaining("a proxy has answered with HTTP status " + status)
          .withMessageNotContainingAny("--max-request-bytes", "role")
          .matches(e -> !e.retriable() && !Requests.isDenied(e))
          .matches(e -> EtcdErrors.exceedsLimit(Status.fromThrowable(e)) == (status == 413));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 429, 500, 502, 503, 504})
  void aTemporaryStatusPasses(int status) throws Exception {
    try (FakeMember member = serving(2, status);
        KvClient client = client(member)) {
      client.range("reading", READ);
      assertThat(member.asked).hasValue(2);
    }
  }

  @Test
  void aRetryRepeatsOnlyTheRequestsThatHaveFailed() throws Exception {
    List<Long> limits = LongStream.rangeClosed(1, 40).boxed().toList();
    List<RangeRequest> reads =
        limits.stream().map(each -> READ.toBuilder().setLimit(each).build()).toList();
    try (FakeMember member = serving(2, 429);
        KvClient client = client(member)) {
      assertThat(client.ranges("reading", reads)).map(RangeResponse::getCount).isEqualTo(limits);
      assertThat(member.asked).hasValue(80);

      client.ranges("reading", reads);
      assertThat(member.asked).as("a later call reads again").hasValue(160);
    }
  }
}
