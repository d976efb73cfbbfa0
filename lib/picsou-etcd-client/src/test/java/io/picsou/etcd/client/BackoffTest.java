package io.picsou.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.common.Backoff;
import io.picsou.etcd.client.connection.EtcdMember;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff retry =
      EtcdMember.backoff(
          EtcdConfig.of(
              Map.of(
                  EtcdConfig.ENDPOINTS,
                  "a:1",
                  EtcdConfig.RETRY_BACKOFF,
                  "100",
                  EtcdConfig.RETRY_BACKOFF_MAX,
                  "1000",
                  EtcdConfig.UNREACHABLE_TIMEOUT,
                  "5000")));

  private static long ms(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Test
  void pausesDoubleUpToTheirLimitAndStartAgainAfterASuccess() {
    for (long max : new long[] {100, 200, 400, 800, 1000, 1000}) {
      assertThat(retry.failed(0)).isBetween(ms(max / 2), ms(max));
    }
    for (int i = 0; i < 100; i++) {
      assertThat(retry.failed(0)).isBetween(ms(500), ms(1000));
    }
    retry.succeeded();
    assertThat(retry.failed(0)).isLessThanOrEqualTo(ms(100));
  }

  @Test
  void isExhaustedOnlyByAnUnbrokenRunOfFailures() {
    retry.failed(ms(1000));
    assertThat(retry.exhausted(ms(5999))).isFalse();
    assertThat(retry.exhausted(ms(6000))).isTrue();
    retry.succeeded();
    assertThat(retry.exhausted(ms(9000))).isFalse();
    retry.failed(ms(9000));
    assertThat(retry.exhausted(ms(10000))).isFalse();
  }
}
