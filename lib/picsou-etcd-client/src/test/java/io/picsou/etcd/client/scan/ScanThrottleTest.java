package io.picsou.etcd.client.scan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ScanThrottleTest {
  private static final long MILLIS = 1_000_000;

  @Test
  void pausesAsLongAsTheClusterWorked() {
    ScanThrottle throttle = new ScanThrottle();
    assertThat(throttle.pauseAfter(50 * MILLIS)).as("the line").isZero();
    assertThat(throttle.pauseAfter(60 * MILLIS)).isEqualTo(Duration.ofMillis(10));
    assertThat(throttle.pauseAfter(250 * MILLIS)).isEqualTo(Duration.ofMillis(200));
  }

  @Test
  void capsThePause() {
    ScanThrottle throttle = new ScanThrottle();
    throttle.pauseAfter(MILLIS);
    assertThat(throttle.pauseAfter(60_000 * MILLIS)).isEqualTo(ScanThrottle.MAX_PAUSE);
  }

  @Test
  void estimatesTheRemainingTime() {
    ScanEstimate time = new ScanEstimate(0);
    assertThat(time.text(10, MILLIS)).isNull();
    time.done(1_000);
    assertThat(time.text(-1, 1_000 * MILLIS)).isNull();
    assertThat(time.text(9_000, 1_000 * MILLIS)).isEqualTo("about 9,000 keys or 10 s are left");
    assertThat(time.text(600_000, 1_000 * MILLIS))
        .isEqualTo("about 600,000 keys or 11 min are left");
  }
}
