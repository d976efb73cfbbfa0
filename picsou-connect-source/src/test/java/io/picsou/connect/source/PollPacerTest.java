package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollPacerTest {
  private long nowMillis;
  private final PollPacer pacer =
      new PollPacer(Duration.ofMillis(100), () -> nowMillis * 1_000_000);

  @Test
  void theTimeBetweenPollsCountsTowardsTheInterval() {
    pacer.onBatch();
    nowMillis += 30;

    assertThat(pacer.linger()).hasMillis(70);
  }

  @Test
  void aRecordAfterAPauseIsNotDelayed() {
    assertThat(pacer.linger()).isZero();
    pacer.onBatch();
    nowMillis += 100;

    assertThat(pacer.linger()).isZero();
  }
}
