package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.schedule.Schedule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the windows from the point of view of sender 0 of three. */
class ReorderWindowsTest {
  private static final long MILLIS = 1_000_000;
  private static final LinkOptions OPTIONS = Fixtures.options(1, 64);

  /** One of the receivers may be Byzantine. */
  private static final Link FOUR =
      new Link("link", Fixtures.cluster("A", 1), Fixtures.cluster("B", 4, new Thresholds(1, 1)));

  private Link link = Fixtures.link(3, 3);
  private SenderState view = new SenderState(link, OPTIONS);
  private ReorderWindows windows = new ReorderWindows(link, 0, OPTIONS, view.receivers);
  private long sequence;
  private long now;

  @Test
  void areLongBeforeAnythingWasMeasured() {
    assertThat(windows.nanos(0)).isEqualTo(400 * MILLIS);
    assertThat(windows.nanos(1)).isEqualTo(400 * MILLIS);
    assertThat(windows.timeoutNanos()).isEqualTo(400 * MILLIS);
  }

  @Test
  void areShortWithoutReordering() {
    arrive(0, 100 * MILLIS, 0);

    assertThat(windows.shortestNanos()).isEqualTo(20 * MILLIS);
    assertThat(windows.timeoutNanos()).isEqualTo(300 * MILLIS);
  }

  /** Senders with a full window do not all learn at the same time that they can continue. */
  @Test
  void coverTwoRoundsOfAcknowledgments() {
    link = Fixtures.link(50, 3);
    view = new SenderState(link, OPTIONS);
    windows = new ReorderWindows(link, 0, OPTIONS, view.receivers);
    arrive(0, 1, 0);

    assertThat(windows.shortestNanos()).isEqualTo(2 * 50 * OPTIONS.ackInterval().toNanos());
  }

  @Test
  void includeTheLagOfTheSenderTheyBelongTo() {
    arrive(0, 10 * MILLIS, 0);
    arrive(1, 10 * MILLIS, 100 * MILLIS);

    assertThat(windows.nanos(0)).isEqualTo(20 * MILLIS);
    assertThat(windows.nanos(1)).isEqualTo(300 * MILLIS);
    assertThat(windows.timeoutNanos()).isEqualTo(80 * MILLIS);
  }

  @Test
  void settleOnASteadyLag() {
    for (int i = 0; i < 200; i++) {
      arrive(0, 10 * MILLIS, 0);
      arrive(1, 10 * MILLIS, 40 * MILLIS);
    }

    assertThat(windows.nanos(1)).isBetween(40 * MILLIS, 41 * MILLIS);
  }

  @Test
  void stayWithinTheirBounds() {
    arrive(0, 1, 0);
    assertThat(windows.shortestNanos()).isEqualTo(20 * MILLIS);
    assertThat(windows.timeoutNanos()).isEqualTo(80 * MILLIS);

    arrive(0, 3_600_000 * MILLIS, 3_600_000 * MILLIS);
    assertThat(windows.shortestNanos()).isEqualTo(5_000 * MILLIS);
    assertThat(windows.timeoutNanos()).isEqualTo(5_000 * MILLIS);
  }

  @Test
  void shrinkForASenderThatIsSilentDownToWhatIsNeededAnyway() {
    arrive(0, 10 * MILLIS, 0);
    for (int i = 0; i < 20; i++) {
      now += windows.nanos(2);
      windows.onLost(2, now);
    }

    assertThat(windows.nanos(2)).isEqualTo(20 * MILLIS);
    assertThat(windows.nanos(1)).isEqualTo(400 * MILLIS);
  }

  @Test
  void doNotShrinkTwiceWithinOneWindow() {
    arrive(0, 10 * MILLIS, 0);
    windows.onLost(2, now);
    windows.onLost(2, now + 199 * MILLIS);
    assertThat(windows.nanos(2)).isEqualTo(200 * MILLIS);

    windows.onLost(2, now + 200 * MILLIS);

    assertThat(windows.nanos(2)).isEqualTo(100 * MILLIS);
  }

  @Test
  void learnNothingFromWhatOtherReceiversHave() {
    windows.onOffered(0, 1, 1, 0);
    acknowledge(2, 1, 10 * MILLIS);

    assertThat(windows.shortestNanos()).isEqualTo(400 * MILLIS);
  }

  @Test
  void growIfAnHonestReceiverHadEntriesTwice() {
    link = FOUR;
    view = new SenderState(link, OPTIONS);
    windows = new ReorderWindows(link, 0, OPTIONS, view.receivers);
    for (int receiver = 1; receiver < 4; receiver++) {
      time(receiver, 1);
    }
    for (long count = 1; count < 100; count++) {
      windows.onSpuriousResends(2, count, now);
      assertThat(windows.shortestNanos()).as("one may be Byzantine").isEqualTo(20 * MILLIS);
    }
    windows.onSpuriousResends(1, 7, now);
    assertThat(windows.shortestNanos()).isEqualTo(40 * MILLIS);

    now += 100 * MILLIS;
    windows.onSpuriousResends(1, 7, now);
    windows.onSpuriousResends(2, 0, now);
    windows.onSpuriousResends(2, 1, now);
    assertThat(windows.shortestNanos()).as("after a restart of one").isEqualTo(40 * MILLIS);
    windows.onSpuriousResends(1, 8, now);
    assertThat(windows.shortestNanos()).isEqualTo(80 * MILLIS);
  }

  @Test
  void giveUpOnAReceiverThatDoesNotAnswer() {
    windows.onOffered(0, 1, 1, 0);
    acknowledge(2, 1, 10 * MILLIS);
    acknowledge(0, 1, 401 * MILLIS);
    windows.onOffered(0, 2, 2, 402 * MILLIS);
    acknowledge(2, 2, 412 * MILLIS);

    assertThat(windows.shortestNanos()).isEqualTo(20 * MILLIS);
  }

  /** Receiver 3 of four says at once that it has everything, or that it has it very late. */
  @ParameterizedTest
  @ValueSource(longs = {1, 3_000 * MILLIS})
  void areNotSetByOneByzantineAndOneCorrectReceiver(long falseDelay) {
    link = FOUR;
    view = new SenderState(link, OPTIONS);
    windows = new ReorderWindows(link, 0, OPTIONS, view.receivers);
    long[] delays = {50 * MILLIS, 100 * MILLIS, 60 * MILLIS, falseDelay};
    for (int receiver : new int[] {3, 1}) {
      time(receiver, delays[receiver]);
      assertThat(windows.timeoutNanos()).as("one may be Byzantine").isEqualTo(400 * MILLIS);
    }

    time(2, delays[2]);

    assertThat(windows.timeoutNanos()).isBetween(180 * MILLIS, 300 * MILLIS);
  }

  private void time(int receiver, long delay) {
    windows.onOffered(0, receiver, ++sequence, now);
    now += delay;
    acknowledge(receiver, sequence, now);
  }

  /** An entry arrives that long after it was offered, or after a later one has arrived. */
  private void arrive(int sender, long delay, long lag) {
    windows.onOffered(sender, 1, ++sequence, now);
    now += delay;
    if (lag > 0) {
      acknowledge(1, sequence - 1, now);
      view.receivers[1].highest.record(sequence + 1, now);
      sequence++;
      now += lag;
    }
    acknowledge(1, sequence, now);
  }

  private void acknowledge(int receiver, long held, long at) {
    view.quacks.onAck(receiver, new Ack(0, held, SenderState.NONE), at);
    LossDetector calm = new LossDetector(64, view.quacks, windows, new Schedule(link), null, null);
    windows.onAck(receiver, calm, view.quacks.arrived(), at);
    view.receivers[receiver].highest.record(held, at);
  }
}
