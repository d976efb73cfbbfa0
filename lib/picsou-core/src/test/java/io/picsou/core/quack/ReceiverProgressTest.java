package io.picsou.core.quack;

import static io.picsou.core.quack.ReceiverProgress.ROLLBACK_NANOS;
import static io.picsou.core.quack.ReceiverProgress.SILENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.pace.ProgressTimeline;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import org.junit.jupiter.api.Test;

class ReceiverProgressTest {
  private static final long START = -77;

  private final ReceiverProgress receiver = new ReceiverProgress(LinkOptions.defaults(), 0);

  private boolean believes(long durable, long nowNanos) {
    return receiver.onAck(new Ack(durable, durable, new long[0]), nowNanos);
  }

  @Test
  void anOvertakenAcknowledgmentLowersNothing() {
    assertThat(believes(9, START)).isTrue();
    assertThat(believes(4, START + 1)).isFalse();
    assertThat(believes(9, START + 2)).isTrue();
    assertThat(believes(5, START + ROLLBACK_NANOS + 2)).isFalse();
    assertThat(receiver.ack().durable()).isEqualTo(9);
  }

  @Test
  void aReceiverThatKeepsReportingLessHasRolledBack() {
    believes(9, START);
    receiver.highest.reached(9, START);
    believes(4, START + 1);
    believes(5, START + 2);
    assertThat(believes(6, START + ROLLBACK_NANOS)).isFalse();
    assertThat(believes(7, START + ROLLBACK_NANOS + 1)).isTrue();
    assertThat(receiver.ack().durable()).isEqualTo(7);
    assertThat(receiver.highest.sinceNanos(9)).as("begins anew").isEqualTo(ProgressTimeline.NEVER);
    assertThat(believes(8, START + ROLLBACK_NANOS + 2)).isTrue();
  }

  @Test
  void aClockThatJumpsMakesNobodyRollBack() {
    believes(9, START);
    believes(4, START + 1);
    assertThat(believes(5, START + 10 * ROLLBACK_NANOS)).isFalse();
  }

  @Test
  void theFirstReportIsBelievedWhateverWasTakenForGranted() {
    ReceiverProgress peer = new ReceiverProgress(LinkOptions.defaults(), 50);
    assertThat(peer.ack().durable()).isEqualTo(50);
    assertThat(peer.onAck(new Ack(4, 4, new long[0]), START)).isTrue();
    assertThat(peer.ack().durable()).isEqualTo(4);
  }

  @Test
  void isSilentIfItDoesNotReportWhatCameElsewhere() {
    believes(9, START);
    receiver.expect(9, START);
    assertThat(receiver.isSilent(START + 10 * SILENCE_NANOS)).as("nothing to tell").isFalse();

    long news = START + 10 * SILENCE_NANOS;
    receiver.expect(10, news);
    receiver.expect(11, news + 1);
    assertThat(receiver.isSilent(news + SILENCE_NANOS - 1)).isFalse();
    assertThat(receiver.isSilent(news + SILENCE_NANOS)).isTrue();
    assertThat(receiver.state(news + SILENCE_NANOS)).isEqualTo(ReceiverProgress.State.SILENT);
    believes(9, news + SILENCE_NANOS);
    assertThat(receiver.isSilent(news + SILENCE_NANOS)).isFalse();
  }

  @Test
  void lacksOnlyWhatItHasReportedLately() {
    assertThat(receiver.lacks(9, START)).as("never heard").isFalse();
    believes(8, START);
    assertThat(receiver.lacks(9, START)).isTrue();
    assertThat(receiver.lacks(8, START)).isFalse();
    assertThat(receiver.lacks(9, START + SILENCE_NANOS)).as("long ago").isFalse();
  }

  @Test
  void countsPeriodsWithoutProgressOnce() {
    believes(9, START);
    assertThat(receiver.stuckFor(100)).isZero();
    believes(9, START + 99);
    assertThat(receiver.stuckFor(100)).isEqualTo(-1);
    believes(9, START + 310);
    assertThat(receiver.stuckFor(100)).isEqualTo(3);
    believes(9, START + 399);
    assertThat(receiver.stuckFor(100)).isEqualTo(-1);
    believes(10, START + 500);
    assertThat(receiver.stuckFor(100)).isZero();
  }

  @Test
  void whoGoesOnAcknowledgingWhatDoesNotExistLies() {
    long patience = 2 * LinkOptions.defaults().maxReorderWindow().toNanos();
    believes(100, START);
    assertThat(receiver.catchLying(50, START)).isFalse();
    receiver.catchLying(50, START + 1);
    assertThat(receiver.catchLying(50, START + patience)).isTrue();
    assertThat(receiver.state(START + patience)).isEqualTo(ReceiverProgress.State.LYING);
  }
}
