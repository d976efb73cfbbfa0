package io.picsou.rsm.etcd.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
  private static final long MILLIS = 1_000_000;

  @Test
  void pausesAsLongAsTheClusterWorked() {
    Pace pace = new Pace();
    assertThat(pace.rest(50 * MILLIS)).as("the line").isZero();
    assertThat(pace.rest(60 * MILLIS)).isEqualTo(Duration.ofMillis(10));
    assertThat(pace.rest(250 * MILLIS)).isEqualTo(Duration.ofMillis(200));
  }

  @Test
  void capsThePause() {
    Pace pace = new Pace();
    pace.rest(MILLIS);
    assertThat(pace.rest(60_000 * MILLIS)).isEqualTo(Pace.MAX_PAUSE);
  }

  @Test
  void estimatesTheRemainingTime() {
    TimeLeft time = new TimeLeft(0);
    assertThat(time.text(10, MILLIS)).isNull();
    time.done(1_000);
    assertThat(time.text(-1, 1_000 * MILLIS)).isNull();
    assertThat(time.text(9_000, 1_000 * MILLIS)).isEqualTo("about 9,000 keys or 10 s are left");
    assertThat(time.text(600_000, 1_000 * MILLIS))
        .isEqualTo("about 600,000 keys or 11 min are left");
  }
}
