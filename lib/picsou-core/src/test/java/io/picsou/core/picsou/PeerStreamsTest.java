package io.picsou.core.picsou;

import static io.picsou.core.picsou.PeerStreams.PARTIAL_BATCH_FACTOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Receiver 0 lacks entries 5 to 10, which receiver 1 has. */
class PeerStreamsTest {
  private static final long STEP = 50_000_000;
  private static final long IDLE = 2 * STEP;
  private static final long GRACE = 100 * STEP;

  private final Ack[] acks = {upTo(0), upTo(10), upTo(0), upTo(0)};
  private final PeerStreams streams =
      new PeerStreams(Fixtures.cluster("B", 4, new Thresholds(1, 1)), peer -> acks[peer], GRACE);
  private long now = -STEP;

  @Test
  void anIdleStreamHasNoQueue() {
    forward(2, 1, 1);
    assertThat(unqueuedAfter(IDLE - 1)).isEqualTo(4);
    assertThat(unqueuedAfter(1)).isEqualTo(10);
  }

  @Test
  void aPartlyReceivedBatchIsWaitedFor() {
    streams.onPartialBatch(2, now);
    assertThat(unqueuedAfter(PARTIAL_BATCH_FACTOR * IDLE - 1)).isEqualTo(4);
    assertThat(unqueuedAfter(1)).isEqualTo(10);
  }

  @Test
  void theAcknowledgmentAtTheStartOfABatchDoesNotMakeItsStreamIdle() {
    streams.onPartialBatch(2, now);
    unqueuedAfter(IDLE);
    streams.onMessage(2, now);
    assertThat(unqueuedAfter(IDLE - 1)).isEqualTo(4);
    assertThat(unqueuedAfter(1)).isEqualTo(10);
  }

  @Test
  void entriesThatTheLastForwardOfEachStreamAcknowledgesAreNotQueued() {
    forward(2, 1, 9);
    forward(3, 2, 7);
    assertThat(unqueuedAfter(STEP)).isEqualTo(7);
  }

  @Test
  void aPeerThatAcknowledgesNothingEndsARoundWithANewEntry() {
    forward(2, 1, 0);
    assertThat(unqueuedAfter(STEP)).isEqualTo(4);
    forward(2, 11, 0);
    assertThat(unqueuedAfter(STEP)).isEqualTo(10);
  }

  @Test
  void aPeerThatAcknowledgesEverythingMayStillHaveAQueue() {
    forward(2, 1, Long.MAX_VALUE);
    assertThat(unqueuedAfter(STEP)).isEqualTo(4);
  }

  @Test
  void aByzantinePeerDelaysARepairOnlyForTheGracePeriod() {
    assertThat(trickle(GRACE, 2)).isEqualTo(4);
    assertThat(trickle(5 * STEP, 2)).isEqualTo(10);
    assertThat(streams.unqueuedUpTo(11, 20)).as("later losses").isEqualTo(20);
  }

  @Test
  void aLongQueueIsWaitedForIfACorrectPeerHasOneToo() {
    assertThat(trickle(10 * GRACE, 2, 3)).isEqualTo(4);
    assertThat(trickle(PeerStreams.MAX_ROUND_NANOS, 2, 3)).isEqualTo(10);
  }

  /** Keeps the streams of some peers busy with an old entry. */
  private long trickle(long nanos, int... peers) {
    for (long end = now + nanos; now < end; ) {
      for (int peer : peers) {
        forward(peer, 1, 0);
      }
      unqueuedAfter(STEP);
    }
    return streams.unqueuedUpTo(5, 10);
  }

  private void forward(int peer, long sequence, long held) {
    acks[peer] = upTo(held);
    Frame frame = Frame.of(List.of(Fixtures.entry(sequence)));
    streams.onForward(peer, new Message.Forward(frame, acks[peer]), now);
  }

  private long unqueuedAfter(long nanos) {
    now += nanos;
    streams.update(10, IDLE, now);
    return streams.unqueuedUpTo(5, 10);
  }

  private static Ack upTo(long held) {
    return new Ack(held, held, new long[0]);
  }
}
