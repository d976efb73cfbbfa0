package io.picsou.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PollPacerTest {
  private long nowMillis;
  private final PollPacer pacer =
      new PollPacer(Duration.ofMillis(100), () -> nowMillis * 1_000_000);

  @Test
  void theTimeOfATransactionCountsTowardsTheInterval() {
    pacer.onBatch();
    nowMillis += 30;
    pacer.onCommit();

    assertThat(pacer.linger()).hasMillis(70);
  }

  @Test
  void aRecordAfterAPauseIsNotDelayed() {
    assertThat(pacer.linger()).isZero();
    pacer.onBatch();
    pacer.onCommit();
    nowMillis += 100;

    assertThat(pacer.linger()).isZero();
  }

  @Test
  void pollsWithoutTransactionsAreNotDelayed() {
    pacer.onCommit();
    pacer.onBatch();

    assertThat(pacer.linger()).isZero();
  }
}
