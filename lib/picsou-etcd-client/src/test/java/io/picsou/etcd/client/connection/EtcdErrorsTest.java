package io.picsou.etcd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.picsou.rsm.RsmException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The codes and texts of etcd 3.4 to 3.7, rpctypes/error.go. */
class EtcdErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "FAILED_PRECONDITION, rpc not supported for learner, voting members",
    "UNAVAILABLE,         rpc not supported for learner, voting members",
    "FAILED_PRECONDITION, not capable,                   ''",
    "FAILED_PRECONDITION, not leader,                    ''",
    "RESOURCE_EXHAUSTED,  too many requests,             overloaded",
    "RESOURCE_EXHAUSTED,  mvcc: database space exceeded, etcdctl alarm disarm",
    "DATA_LOSS,           corrupt cluster,               damaged member",
    "UNAVAILABLE,         no leader,                     more than half",
    "UNAVAILABLE,         request timed out,             more than half",
    "UNAUTHENTICATED,     invalid auth token,            ''",
    "INVALID_ARGUMENT,    revision of auth store is old, ''"
  })
  void transientErrorsAreRetried(Status.Code code, String words, String advice) {
    Status status = code.toStatus().withDescription("etcdserver: " + words);
    assertThat(EtcdErrors.isPermanent(status)).isFalse();
    assertThat(EtcdErrors.isPermanent(throughProxy("etcdserver: " + words))).isFalse();
    RsmException error =
        EtcdErrors.unanswered("entry 7", "etcd [x]", Duration.ofSeconds(9), status);
    assertThat(error.retriable()).isTrue();
    assertThat(error)
        .hasMessageContaining("refused all requests for 9000 ms")
        .hasMessageContaining(words)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("unreachable")
        .hasMessageNotContaining("that etcd runs");
  }

  @ParameterizedTest
  @CsvSource({
    "PERMISSION_DENIED,  etcdserver: permission denied,                           grant the role",
    "INVALID_ARGUMENT,   etcdserver: request is too large,                        --max-request-bytes",
    "RESOURCE_EXHAUSTED, grpc: received message larger than max (9 vs. 8),        --max-request-bytes",
    "INVALID_ARGUMENT,   etcdserver: too many operations in txn request,          --max-txn-ops",
    "INVALID_ARGUMENT,   etcdserver: user name is empty,                          etcd.password",
    "UNIMPLEMENTED,      unknown service etcdserverpb.KV,                         ''"
  })
  void permanentErrorsAreFatalAndGiveAdvice(Status.Code code, String words, String advice) {
    Status status = code.toStatus().withDescription(words);
    assertThat(EtcdErrors.isPermanent(status)).isTrue();
    RsmException error = EtcdErrors.refused("entry 7", "member x", status);
    assertThat(error.retriable()).isFalse();
    assertThat(error).hasMessageContaining(words).hasMessageContaining(advice);
  }

  @ParameterizedTest
  @CsvSource({
    "OUT_OF_RANGE,      etcdserver: mvcc: required revision has been compacted",
    "OUT_OF_RANGE,      etcdserver: mvcc: required revision is a future revision",
    "PERMISSION_DENIED, etcdserver: permission denied",
    "NOT_FOUND,         etcdserver: requested lease not found",
    "INVALID_ARGUMENT,  etcdserver: key not found",
    "INVALID_ARGUMENT,  'etcdserver: authentication failed, invalid user ID or password'",
    "UNAVAILABLE,       'etcdserver: request timed out, possibly due to connection lost'",
    "UNKNOWN,           etcdserver: an error of a later release",
    "UNKNOWN,           open /tmp/x: permission denied"
  })
  void restoresTheCodeThatAProxyHasDropped(Status.Code code, String text) {
    assertThat(throughProxy(text).getCode()).isEqualTo(code);
    assertThat(throughProxy(text).getDescription()).isEqualTo(text);
  }

  private static Status throughProxy(String text) {
    return EtcdErrors.restoreCode(Status.UNKNOWN.withDescription(text));
  }

  @ParameterizedTest
  @CsvSource({
    "UNAUTHENTICATED,  invalid auth token,            true",
    "INVALID_ARGUMENT, revision of auth store is old, true",
    "INVALID_ARGUMENT, user name is empty,            true",
    "PERMISSION_DENIED, permission denied,            false"
  })
  void knowsWhenANewLoginHelps(Status.Code code, String words, boolean helps) {
    Status status = code.toStatus().withDescription("etcdserver: " + words);
    assertThat(EtcdErrors.needsLogin(status)).isEqualTo(helps);
  }

  @Test
  void theReasonOfAnOutageHasNoCode() {
    Status network = Status.UNAVAILABLE.withDescription("io exception");
    assertThat(
            EtcdErrors.reason(network.withCause(new IOException("No route to host")).asException()))
        .isEqualTo("No route to host");
    assertThat(EtcdErrors.reason(Status.DEADLINE_EXCEEDED.asException())).isEqualTo("no response");
    assertThat(
            EtcdErrors.reason(
                Status.UNAVAILABLE.withDescription("etcdserver: no leader").asException()))
        .isEqualTo("etcdserver: no leader");
  }
}
