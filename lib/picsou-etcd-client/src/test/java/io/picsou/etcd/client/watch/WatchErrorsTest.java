package io.picsou.etcd.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.picsou.etcd.client.connection.EtcdErrors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "PermissionDenied,  etcdserver: permission denied,               PERMISSION_DENIED, true",
    "Unauthenticated,   etcdserver: invalid auth token,              UNAUTHENTICATED,   false",
    "InvalidArgument,   etcdserver: user name is empty,              INVALID_ARGUMENT,  true",
    "InvalidArgument,   etcdserver: revision of auth store is old,   INVALID_ARGUMENT,  false",
    "Brandnew,          etcdserver: something else,                  UNKNOWN,           false",
  })
  void readsTheStatusInACancelReason(
      String goCode, String text, Status.Code code, boolean hopeless) {
    Status status = cancelled("rpc error: code = " + goCode + " desc = " + text);
    assertThat(status.getCode()).isEqualTo(code);
    assertThat(status.getDescription()).isEqualTo(text);
    assertThat(EtcdErrors.isPermanent(status)).isEqualTo(hopeless);
  }

  @ParameterizedTest
  @CsvSource({"''", "mvcc: watcher range is empty"})
  void retriesAfterAReasonWithoutAStatus(String reason) {
    Status status = cancelled(reason);
    assertThat(status.getDescription()).endsWith(reason);
    assertThat(EtcdErrors.isPermanent(status)).isFalse();
  }

  @Test
  void readsTheBareReasonOfAProxy() {
    assertThat(cancelled("etcdserver: permission denied").getCode())
        .isEqualTo(Status.Code.PERMISSION_DENIED);
  }

  private static Status cancelled(String reason) {
    return WatchErrors.cancelled(
        WatchResponse.newBuilder().setCanceled(true).setCancelReason(reason).build());
  }
}
