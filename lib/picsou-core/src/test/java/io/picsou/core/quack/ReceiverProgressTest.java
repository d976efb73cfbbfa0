package io.picsou.core.quack;

import static io.picsou.core.quack.ReceiverProgress.ROLLBACK_NANOS;
import static io.picsou.core.quack.ReceiverProgress.SILENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import org.junit.jupiter.api.Test;

class ReceiverProgressTest {
  private static final long START = -77;

  private final ReceiverProgress receiver = new ReceiverProgress(LinkOptions.defaults(), 0);

  private boolean accepts(long durable, long nowNanos) {
    return receiver.onAck(new Ack(durable, durable, new long[0]), nowNanos);
  }

  @Test
  void aReorderedAcknowledgmentIsIgnored() {
    assertThat(accepts(9, START)).isTrue();
    assertThat(accepts(4, START + 1)).isFalse();
    assertThat(accepts(9, START + 2)).isTrue();
    assertThat(accepts(5, START + ROLLBACK_NANOS + 2)).isFalse();
    assertThat(receiver.ack().durable()).isEqualTo(9);
  }

  @Test
  void aReceiverThatKeepsReportingLessHasRolledBack() {
    accepts(9, START);
    accepts(4, START + 1);
    accepts(5, START + 2);
    assertThat(accepts(6, START + ROLLBACK_NANOS)).isFalse();
    assertThat(accepts(7, START + ROLLBACK_NANOS + 1)).isTrue();
    assertThat(receiver.ack().durable()).isEqualTo(7);
    assertThat(accepts(8, START + ROLLBACK_NANOS + 2)).isTrue();
  }

  @Test
  void onlyTheFirstAcknowledgmentOfANewConnectionMayBeLower() {
    accepts(9, START);
    receiver.onDisconnected(START + 1);
    assertThat(accepts(4, START + 2)).isTrue();
    assertThat(accepts(3, START + 3)).isFalse();
    assertThat(receiver.ack().durable()).isEqualTo(4);
  }

  @Test
  void aClockJumpIsNotARollback() {
    accepts(9, START);
    accepts(4, START + 1);
    assertThat(accepts(5, START + 10 * ROLLBACK_NANOS)).isFalse();
  }

  @Test
  void theFirstAcknowledgmentReplacesTheAssumedPosition() {
    ReceiverProgress peer = new ReceiverProgress(LinkOptions.defaults(), 50);
    assertThat(peer.ack().durable()).isEqualTo(50);
    assertThat(peer.onAck(new Ack(4, 4, new long[0]), START)).isTrue();
    assertThat(peer.ack().durable()).isEqualTo(4);
  }

  @Test
  void isSilentIfAnExpectedAcknowledgmentDoesNotArrive() {
    accepts(9, START);
    receiver.expectAck(9, START);
    assertThat(receiver.isSilent(START + 10 * SILENCE_NANOS))
        .as("nothing to acknowledge")
        .isFalse();

    long news = START + 10 * SILENCE_NANOS;
    receiver.expectAck(10, news);
    receiver.expectAck(11, news + 1);
    assertThat(receiver.isSilent(news + SILENCE_NANOS - 1)).isFalse();
    assertThat(receiver.isSilent(news + SILENCE_NANOS)).isTrue();
    assertThat(receiver.state(news + SILENCE_NANOS)).isEqualTo(ReceiverProgress.State.SILENT);
    accepts(9, news + SILENCE_NANOS);
    assertThat(receiver.isSilent(news + SILENCE_NANOS)).isFalse();
  }

  @Test
  void lacksAnEntryOnlyAfterARecentReport() {
    assertThat(receiver.lacks(9, START)).as("never heard").isFalse();
    accepts(8, START);
    assertThat(receiver.lacks(9, START)).isTrue();
    assertThat(receiver.lacks(8, START)).isFalse();
    assertThat(receiver.lacks(9, START + SILENCE_NANOS)).as("long ago").isFalse();
  }

  @Test
  void countsPeriodsWithoutProgressOnce() {
    accepts(9, START);
    assertThat(receiver.stalledPeriods(100)).isZero();
    accepts(9, START + 99);
    assertThat(receiver.stalledPeriods(100)).isEqualTo(-1);
    accepts(9, START + 310);
    assertThat(receiver.stalledPeriods(100)).isEqualTo(3);
    accepts(9, START + 399);
    assertThat(receiver.stalledPeriods(100)).isEqualTo(-1);
    accepts(10, START + 500);
    assertThat(receiver.stalledPeriods(100)).isZero();
  }

  @Test
  void repeatedImpossibleAcknowledgmentsMarkItByzantine() {
    long timeout = 2 * LinkOptions.defaults().maxReorderWindow().toNanos();
    accepts(100, START);
    assertThat(receiver.checkForImpossibleAck(50, START)).isFalse();
    receiver.checkForImpossibleAck(50, START + 1);
    assertThat(receiver.checkForImpossibleAck(50, START + timeout)).isTrue();
    assertThat(receiver.state(START + timeout)).isEqualTo(ReceiverProgress.State.BYZANTINE);
  }
}
