package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.pace.CongestionTimer;
import io.picsou.core.protocol.Envelope;
import io.picsou.core.protocol.Epochs;
import io.picsou.core.protocol.Message;
import io.picsou.core.protocol.Peer;
import io.picsou.transport.BatchOptions;
import io.picsou.transport.Loopback;
import io.picsou.transport.Wire;
import io.picsou.transport.codec.AckEncoder;
import io.picsou.transport.codec.BatchCodec;
import io.picsou.transport.loop.Driver;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks how long an endpoint pauses for a peer that reads its messages slowly. */
class RemotePeerTest {
  private static final long START = -77;
  private static final long END = START + CongestionTimer.MAX_PAUSE_NANOS;

  /**
   * Each batch has one entry. The queue holds two entries for each step of {@link CongestionTimer}.
   */
  private static final int PAYLOAD = 100;

  private static final int COST = PAYLOAD + 24 + BatchCodec.MESSAGE_OVERHEAD_BYTES;
  private static final int CAPACITY = 2 * CongestionTimer.STEPS;
  private static final int HALF = CAPACITY / 2;

  private final FakeStream stream = new FakeStream();
  private final Driver driver = new Driver("test", () -> 0);
  private final RemotePeer remote =
      new RemotePeer(
          Peer.receiver(0),
          "",
          new Outbox(
              new BatchOptions(COST, Duration.ZERO, (long) CAPACITY * COST),
              new OutboxPool(0),
              new AckEncoder()));
  private long next = 1;

  @BeforeEach
  void connect() {
    remote.connected(stream.session(driver), Wire.Hello.newBuilder().setIncarnation(1).build());
  }

  @Test
  void aShortQueueCausesNoPause() {
    add(HALF);
    remote.flush(START);

    assertThat(remote.congested()).isFalse();
    assertThat(remote.warrantsPause(START)).isFalse();
    assertThat(remote.deadlineNanos(START)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aPauseEndsAtTheTimeout() {
    add(HALF + 1);
    assertThat(remote.warrantsPause(START)).as("congested since just now").isTrue();

    remote.flush(START);

    assertThat(remote.deadlineNanos(START)).isEqualTo(END);
    assertThat(remote.warrantsPause(END - 1)).isTrue();
    assertThat(remote.warrantsPause(END)).isFalse();
    assertThat(remote.congested()).as("still congested").isTrue();
  }

  @Test
  void aPauseEndsWhenThePeerHasReadEnough() {
    add(HALF + 1);
    remote.flush(START);

    take(1, START + 1);

    assertThat(stream.written).hasSize(1);
    assertThat(remote.warrantsPause(START + 1)).isFalse();
  }

  /** A step is two entries here, so reading one entry does not restart the timeout. */
  @Test
  void lessThanAStepDoesNotRestartTheTimeout() {
    add(HALF + 1);
    remote.flush(START);
    take(1, START + 1);
    add(1);
    remote.flush(START + 2);

    assertThat(remote.warrantsPause(END - 1)).isTrue();
    assertThat(remote.warrantsPause(END)).isFalse();
  }

  @Test
  void aWholeStepRestartsTheTimeout() {
    add(HALF + 1);
    remote.flush(START);
    take(2, START + 1);
    add(2);
    remote.flush(END);

    assertThat(remote.warrantsPause(END)).isTrue();
    assertThat(remote.deadlineNanos(END)).isEqualTo(END + CongestionTimer.MAX_PAUSE_NANOS);
  }

  @Test
  void aTimedOutPeerMustDrainItsQueueBeforeTheNextPause() {
    add(CAPACITY);
    remote.flush(START);
    take(2, END);
    assertThat(remote.warrantsPause(END)).as("a step, but still congested").isFalse();

    take(HALF, END + 1);
    add(HALF);
    remote.flush(END + 2);

    assertThat(remote.warrantsPause(END + 2)).isTrue();
  }

  @Test
  void queuesNothingForADisconnectedPeer() {
    add(HALF + 1);
    remote.flush(START);

    remote.disconnected("gone", false, 0);
    add(HALF + 1);
    add(new Message.Probe(0, 0));
    remote.flush(START + 1);

    assertThat(remote.congested()).isFalse();
    assertThat(remote.warrantsPause(START + 1)).isFalse();
    assertThat(remote.dropped()).as("messages with entries").isEqualTo(HALF + 1);
  }

  @Test
  void isBusyUntilItsQueueIsEmpty() {
    stream.room = 0;
    assertThat(add()).as("from now on").isTrue();
    assertThat(add()).as("it was before").isFalse();
    assertThat(remote.flush(START)).as("both wait").isTrue();
    stream.room = 1;
    assertThat(remote.flush(START)).as("one waits").isTrue();
    stream.room = 1;
    assertThat(remote.flush(START)).isFalse();
    assertThat(add()).isTrue();
  }

  @Test
  void isNotBusyAfterRecoveringFromCongestion() {
    add(HALF + 1);
    assertThat(remote.flush(START)).isTrue();
    stream.room = HALF + 1;
    assertThat(remote.flush(START + 1)).as("taken, and more than a step").isFalse();
    assertThat(remote.congested()).isFalse();
  }

  private void add(int entries) {
    for (int i = 0; i < entries; i++) {
      add();
    }
  }

  private boolean add() {
    Message data = new Message.Data(Loopback.run(next, next, PAYLOAD), false, 0);
    next++;
    return add(data);
  }

  private boolean add(Message message) {
    return remote.add(new Envelope(Peer.receiver(0), new Epochs(0, 0), message));
  }

  /** Lets the peer read a number of batches. */
  private void take(int batches, long nowNanos) {
    stream.room = batches;
    remote.flush(nowNanos);
  }
}
