package io.picsou.transport.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowTransferTest {
  private static final long STEP_NANOS = 250_000_000;

  private long nowNanos = Long.MIN_VALUE;
  private final SlowTransfer transfer = new SlowTransfer(nowNanos);

  private void report(long highest, long forNanos) {
    for (long end = nowNanos + forNanos; nowNanos <= end; nowNanos += STEP_NANOS) {
      transfer.onArriving(highest, nowNanos);
    }
  }

  @Test
  void isActiveWhileABatchKeepsArriving() {
    report(100, SlowTransfer.MIN_NANOS);

    assertThat(transfer.isActive(nowNanos)).isTrue();
    assertThat(transfer.isActive(nowNanos + SlowTransfer.GAP_NANOS)).isFalse();
  }

  @Test
  void completeBatchesDoNotHideAStalledDisk() {
    for (long sequence = 1; sequence < 100; sequence++) {
      report(sequence, SlowTransfer.GAP_NANOS);
      assertThat(transfer.isActive(nowNanos)).isFalse();
    }
  }

  @Test
  void occasionalResendsDoNotHideAStall() {
    for (int resend = 0; resend < 100; resend++) {
      report(100, SlowTransfer.GAP_NANOS);
      assertThat(transfer.isActive(nowNanos)).isFalse();
      nowNanos += SlowTransfer.GAP_NANOS;
    }
  }

  @Test
  void endlessReportsHideAStallOnlyForABoundedTime() {
    report(100, SlowTransfer.MAX_NANOS + SlowTransfer.GAP_NANOS);

    assertThat(transfer.isActive(nowNanos)).isFalse();
  }
}
