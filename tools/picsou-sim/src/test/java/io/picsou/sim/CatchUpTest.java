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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how soon receivers recover, and at what cost. All times are virtual seconds. */
@Tag("slow")
class CatchUpTest {

  private static final int CRASH = 5;

  /** Returns 5 s after the return, plus twice the backlog divided by the spare capacity. */
  private static int deadline(int outage, double load) {
    return CRASH + outage + 5 + (int) (2 * outage * load / (1 - load));
  }

  /** Every backlog exceeds what peers retain. At half load it must fit into the receive window. */
  @ParameterizedTest(name = "{0} senders, {1} receivers, Byzantine {2}, load {3}, down for {4} s")
  @CsvSource({
    "1, 3, false, 0.25, 30", "3, 3, false, 0.25, 60", "5, 5, false, 0.25, 30",
        "7, 7, false, 0.25, 30", "4, 4, true, 0.25, 30",
    "1, 3, false, 0.5, 12", "3, 3, false, 0.5, 12", "5, 5, false, 0.5, 12", "7, 7, false, 0.5, 12",
        "4, 4, true, 0.5, 12"
  })
  void aReceiverCatchesUpWithTheSpareCapacity(
      int senders, int receivers, boolean byzantine, double load, int outage) {
    int deadline = deadline(outage, load);
    SteadyLoad link =
        new SteadyLoad(senders, receivers, byzantine, load, deadline + 2)
            .down(receiver(2), CRASH, CRASH + outage)
            .run();

    assertThat(link.caughtUpAt()).isBetween((double) CRASH + outage, (double) deadline);
    assertThat(link.peakLag(0, CRASH + outage)).as("the delay of new entries").isLessThan(2.5);
    assertThat(link.extraSeconds()).isLessThan(1.25 * outage);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 1_000_000})
  void theSizeOfEntriesDoesNotMatter(int bytes) {
    SteadyLoad link =
        new SteadyLoad(3, 3, false, 0.25, 62).entryBytes(bytes).down(receiver(2), CRASH, 35).run();

    assertThat(link.caughtUpAt()).isLessThan(deadline(30, 0.25));
  }

  @Test
  @Tag("ci")
  void receiversThatLackTheSameEntriesShareOneCopy() {
    SteadyLoad link =
        new SteadyLoad(3, 5, false, 0.25, 62)
            .down(receiver(3), CRASH, 35)
            .down(receiver(4), CRASH + 1, 35)
            .run();

    assertThat(link.caughtUpAt()).isLessThan(deadline(30, 0.25));
    assertThat(link.extraSeconds()).isLessThan(1.1 * 30);
  }

  @Test
  void peersSupplyWhatTheyStillHave() {
    SteadyLoad link = new SteadyLoad(3, 3, false, 0.25, 20).down(receiver(2), CRASH, 15).run();

    assertThat(link.caughtUpAt()).isLessThan(17);
    assertThat(link.extraSeconds()).isLessThan(1);
  }

  @Test
  void theOtherSendersTakeOverFromOneThatDies() {
    SteadyLoad link =
        new SteadyLoad(3, 3, false, 0.25, 62)
            .down(receiver(2), CRASH, 35)
            .down(sender(1), 40, 62)
            .run();

    assertThat(link.caughtUpAt()).isLessThan(deadline(30, 0.25));
  }

  @Test
  void aRollingRestartDoesNotWaitForTheCatchUp() {
    SteadyLoad link =
        new SteadyLoad(3, 3, false, 0.25, 90)
            .down(receiver(2), CRASH, 35)
            .down(receiver(1), 40, 60)
            .down(receiver(0), 62, 65)
            .run();

    assertThat(link.caughtUpAt()).isLessThan(80);
    assertThat(link.peakLag(0, 80)).isLessThan(1);
  }

  /** Entries become durable only after many seconds, so the restart loses those of that time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("ci")
  void entriesThatAllReceiversLostAreResentAtFullSpeed(int senders) {
    SteadyLoad link = new SteadyLoad(senders, 3, false, 0.01, 30).syncSeconds(60);
    for (int id = 0; id < 3; id++) {
      link.down(receiver(id), 20, 21);
    }
    link.run();

    assertThat(link.lagAt(0, 21)).isGreaterThan(10);
    assertThat(link.peakLag(0, 24)).isLessThan(1);
  }

  @Test
  @Tag("ci")
  void piecesThatWereInFlightAreResentAfterAReconnect() {
    SteadyLoad link = new SteadyLoad(3, 3, false, 0.25, 15);
    for (int id = 0; id < 3; id++) {
      link.down(receiver(id), CRASH, CRASH + 1);
    }

    assertThat(link.run().peakLag(0, CRASH)).isLessThan(2);
  }

  @Test
  void allReceiversRecoverFromARollbackTogether() {
    SteadyLoad link = new SteadyLoad(3, 3, false, 0.25, 40);
    for (int id = 0; id < 3; id++) {
      link.with(new Fault.Rollback(receiver(id), 20 * SECOND, 21 * SECOND, 10 + 2 * id));
    }
    link.run();

    assertThat(link.peakLag(0, 36)).isLessThan(1);
    assertThat(link.extraSeconds()).isLessThan(1.25 * 18);
  }

  /** The link is saturated, and the crash of one receiver would cost a quarter of its capacity. */
  @ParameterizedTest
  @EnumSource(names = {"ROLL_BACK", "ACK_ZERO", "ACK_RANDOM", "COMPLAIN"})
  void aByzantineReceiverCostsLessThanItsCrash(ReceiverBehavior behavior) {
    SteadyLoad link =
        new SteadyLoad(4, 4, true, 1, 30)
            .with(new Fault.ByzantineReceiver(receiver(3), behavior))
            .run();

    assertThat(link.peakLag(0, 0)).isLessThan(30 / 4.0);
    assertThat(link.extraSeconds()).isLessThan(30 / 3.0);
  }

  @ParameterizedTest
  @EnumSource(names = {"ROLL_BACK", "ACK_ZERO", "NO_FORWARD", "FORGED_FORWARD"})
  void aCorrectReceiverCatchesUpBesideAByzantineOne(ReceiverBehavior behavior) {
    SteadyLoad link =
        new SteadyLoad(4, 7, true, 0.25, 62)
            .down(receiver(2), CRASH, 35)
            .with(new Fault.ByzantineReceiver(receiver(3), behavior))
            .run();

    assertThat(link.lagAt(2, deadline(30, 0.25))).isLessThan(link.lagAt(0, deadline(30, 0.25)) + 1);
  }
}
