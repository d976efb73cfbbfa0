package io.picsou.core.quack;

import static io.picsou.core.quack.ForwardingWindow.MEMORY_NANOS;
import static io.picsou.core.quack.ForwardingWindow.STALL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.LinkOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One sender offers 100 entries of 10 kB per second to four receivers, with u = r = 1. */
class ForwardingWindowTest {
  private static final long SECOND = 1_000_000_000;
  private static final long STEP = SECOND / 100;

  private static final Pace CURRENT = new Pace(1, 0);
  private static final Pace LATE = new Pace(1, -200);
  private static final Pace SLOW = new Pace(0.5, 0);
  private static final Pace STALLED = new Pace(0, 300);

  /** Gives a receiver's position from the last offered entry. */
  private record Pace(double factor, long offset) {
    long position(long last) {
      return Math.max(0, (long) (factor * last) + offset);
    }
  }

  private final SenderState state =
      new SenderState(
          new Link(
              "link", Fixtures.cluster("A", 1), Fixtures.cluster("B", 4, new Thresholds(1, 1))),
          LinkOptions.defaults());
  private final ForwardingWindow window =
      new ForwardingWindow(state.quacks, LinkOptions.defaults(), 1);
  private boolean backlog = true;
  private long now = -SECOND;

  @Test
  void aSlowLineBetweenTheSitesLeavesTheFullSendWindow() {
    run(5 * SECOND, LATE, LATE, LATE, LATE);
    assertThat(window.isLimited()).isFalse();
  }

  @Test
  void aByzantineReceiverCannotShrinkTheWindow() {
    run(5 * SECOND, CURRENT, CURRENT, CURRENT, SLOW);
    assertThat(window.isLimited()).isFalse();
  }

  @Test
  void lateForwardsWithoutABacklogAreNoCongestion() {
    backlog = false;
    run(5 * SECOND, CURRENT, CURRENT, LATE, LATE);
    assertThat(window.isLimited()).isFalse();
  }

  @Test
  void aQuorumThatMayIncludeAFalseAcknowledgmentDoesNotMoveTheWindow() {
    run(5 * SECOND, CURRENT, CURRENT, LATE, LATE);
    assertThat(state.quacks.quacked()).isEqualTo(500);
    assertThat(window.isFull()).isTrue();
    assertThat(window.isSpreading(301, 301)).isTrue();
    assertThat(window.isSpreading(300, 300)).isFalse();
  }

  @Test
  void stalledReceiversAreNotWaitedFor() {
    run(5 * SECOND, CURRENT, CURRENT, LATE, LATE);
    run(STALL_NANOS + STEP, CURRENT, CURRENT, STALLED, STALLED);
    assertThat(window.isLimited()).isTrue();
    assertThat(window.isFull()).isFalse();
  }

  @Test
  void oneSlowReceiverIsLeftBehindAndLosesItsPath() {
    run(3 * SECOND, CURRENT, CURRENT, LATE, SLOW);
    run(5 * SECOND, CURRENT, CURRENT, CURRENT, SLOW);
    assertThat(window.isFull()).isFalse();
    assertThat(window.isOverloaded(3, now)).isTrue();
    assertThat(window.isOverloaded(2, now)).isFalse();
  }

  @Test
  void theFullSendWindowReturnsAfterTheCongestion() {
    run(3 * SECOND, CURRENT, CURRENT, LATE, LATE);
    run(MEMORY_NANOS + STEP, CURRENT, CURRENT, CURRENT, CURRENT);
    assertThat(window.isLimited()).isFalse();
  }

  private void run(long nanos, Pace... paces) {
    for (long end = now + nanos; now < end; now += STEP) {
      long last = state.log.offered() + 1;
      state.log.append(Frame.of(List.of(Entry.of(last, new byte[10_000]))), now);
      for (int id = 0; id < paces.length; id++) {
        state.has(id, paces[id].position(last), now);
        window.onAck(id, backlog, 0, now);
      }
    }
  }
}
