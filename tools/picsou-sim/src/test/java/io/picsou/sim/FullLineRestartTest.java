package io.picsou.sim;

import static io.picsou.core.protocol.Peer.receiver;
import static io.picsou.core.protocol.Peer.sender;
import static io.picsou.sim.SteadyLoad.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.sim.byzantine.ReceiverBehavior;
import io.picsou.sim.scenario.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts receivers while new entries fill a shared line. A receiver must catch up after a short
 * outage, and no receiver may stop a healthy quorum. All times are virtual seconds.
 */
@Tag("slow")
class FullLineRestartTest {

  /** The line and the buffers are this many times smaller, so that the log fits into the heap. */
  private static final int SCALE = 4;

  private static final long LINE_BITS = 40_000_000 / SCALE;

  /** A catch-up without priority leaves new entries at least this share of the line. */
  private static final double NORMAL_SHARE = 0.5;

  /** A catch-up with priority leaves them about a quarter. */
  private static final double MIN_SHARE = 0.15;

  private static SteadyLoad fullLine(int senders, int receivers, boolean byzantine, int seconds) {
    double load = LINE_BITS / 8.0 / SteadyLoad.CAPACITY_BYTES;
    return new SteadyLoad(senders, receivers, byzantine, load, seconds)
        .buffersDividedBy(SCALE)
        .with(new Fault.SharedLine(0, LINE_BITS, 1_400));
  }

  private static SteadyLoad fullLine(int seconds) {
    return fullLine(3, 3, false, seconds);
  }

  @ParameterizedTest(name = "{0} senders, {1} receivers, entries of {2} B, down for {3} s")
  @CsvSource({
    "3, 3, 10000, 10",
    "3, 3, 10000, 15",
    "3, 3, 10000, 60",
    "1, 3, 10000, 15",
    "5, 5, 10000, 15",
    "3, 3, 500, 15",
    "3, 3, 100000, 15"
  })
  void aRestartedReceiverCatchesUp(int senders, int receivers, int entryBytes, int outage) {
    int back = 5 + outage;
    int deadline = back + 15 + 2 * outage;
    SteadyLoad link =
        fullLine(senders, receivers, false, deadline + 11)
            .entryBytes(entryBytes)
            .down(receiver(2), 5, back)
            .run();

    assertThat(link.caughtUpAt()).isLessThan(deadline);
    assertThat(link.lowestSpeed(0, back, deadline)).isGreaterThan(MIN_SHARE);
    assertThat(link.speed(0, deadline, deadline + 10)).isGreaterThan(0.85);
  }

  /** The catch-up fills the rest of the line, and is slower than the log grows. */
  @ParameterizedTest(name = "{0} senders")
  @ValueSource(ints = {1, 3})
  void aReceiverAlsoCatchesUpIfNewEntriesFillMostOfTheLine(int senders) {
    SteadyLoad link =
        new SteadyLoad(senders, 3, false, 0.7 * LINE_BITS / 8 / SteadyLoad.CAPACITY_BYTES, 60)
            .buffersDividedBy(SCALE)
            .with(new Fault.SharedLine(0, LINE_BITS, 1_400))
            .down(receiver(2), 5, 20)
            .run();

    assertThat(link.caughtUpAt()).isLessThan(50);
  }

  @ParameterizedTest(name = "{0} senders with a quorum of one")
  @ValueSource(ints = {0, 3})
  @Tag("ci")
  void aRollingRestartDoesNotStopTheQuorum(int quorumOfOne) {
    SteadyLoad link =
        fullLine(180)
            .with(new Fault.QuorumOfOne(quorumOfOne))
            .down(receiver(2), 5, 20)
            .down(receiver(1), 60, 75)
            .down(receiver(0), 115, 130)
            .run();

    assertThat(link.lowestSpeed(0, 5, 115)).isGreaterThan(MIN_SHARE);
    assertThat(link.lowestSpeed(2, 60, 175)).isGreaterThan(MIN_SHARE);
    assertThat(link.caughtUpAt()).isLessThan(175);
  }

  @Test
  void theOtherSendersTakeOverFromOneThatDiesMeanwhile() {
    SteadyLoad link = fullLine(80).down(receiver(2), 5, 20).down(sender(1), 30, 80).run();

    assertThat(link.speed(0, 30, 40)).isGreaterThan(MIN_SHARE);
    assertThat(link.caughtUpAt()).isLessThan(70);
  }

  /** A sender that has not seen the outage gives no priority, like one of an older release. */
  @Test
  void theSendersNeedNotAgree() {
    SteadyLoad link = fullLine(80).down(receiver(2), 5, 20).down(sender(1), 8, 9).run();

    assertThat(link.lowestSpeed(0, 20, 75)).isGreaterThan(MIN_SHARE);
    assertThat(link.speed(0, 65, 75)).isGreaterThan(NORMAL_SHARE);
  }

  @Test
  @Tag("ci")
  void aLongOutageGivesNoPriority() {
    SteadyLoad link = fullLine(170).down(receiver(2), 5, 135).run();

    assertThat(link.lowestSpeed(0, 135, 165)).isGreaterThan(NORMAL_SHARE);
  }

  @Test
  void aReceiverThatHasLostALongLogGetsNoPriority() {
    SteadyLoad link =
        fullLine(170).with(new Fault.Rollback(receiver(2), 135 * SECOND, 140 * SECOND, 0)).run();

    assertThat(link.lowestSpeed(0, 140, 165)).isGreaterThan(NORMAL_SHARE);
  }

  @Test
  void aSlowReceiverLosesItsPriority() {
    SteadyLoad link =
        fullLine(80)
            .down(receiver(2), 5, 20)
            .with(new Fault.SlowNode(receiver(2), 21 * SECOND, 4_000))
            .run();

    assertThat(link.lowestSpeed(0, 20, 75)).isGreaterThan(MIN_SHARE);
    assertThat(link.speed(0, 40, 75)).isGreaterThan(NORMAL_SHARE);
  }

  @Test
  void aReceiverThatWasSlowBeforeItsRestartGetsNoPriority() {
    SteadyLoad link =
        fullLine(90).with(new Fault.SlowNode(receiver(2), SECOND, 1_200)).down(receiver(2), 50, 51);

    assertThat(link.run().lowestSpeed(0, 50, 85)).isGreaterThan(NORMAL_SHARE);
  }

  @Test
  void aCrashLoopDoesNotRenewThePriority() {
    SteadyLoad link = fullLine(110).down(receiver(2), 5, 20);
    for (int crash = 35; crash < 100; crash += 20) {
      link.down(receiver(2), crash, crash + 5);
    }

    assertThat(link.run().speed(0, 35, 105)).isGreaterThan(0.7);
  }

  @Test
  @Tag("ci")
  void aByzantineReceiverGetsNoPriority() {
    SteadyLoad link =
        fullLine(4, 4, true, 60)
            .with(new Fault.ByzantineReceiver(receiver(3), ReceiverBehavior.NO_FORWARD))
            .down(receiver(3), 5, 25)
            .run();

    assertThat(link.speed(0, 30, 55)).isGreaterThan(NORMAL_SHARE);
  }
}
