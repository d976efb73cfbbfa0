package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.schedule.Schedule;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Entry 1 is on its way from sender 0 to receiver 0. Entry 5 takes the same path. */
class TransitMonitorTest {
  private static final long SECOND = 1_000_000_000;

  private final Link link =
      new Link("link", Fixtures.cluster("A", 1), Fixtures.cluster("B", 4, Thresholds.byzantine(4)));
  private final SenderState view = new SenderState(link, LinkOptions.defaults());
  private final TransitMonitor monitor =
      new TransitMonitor(
          view.quacks,
          new Schedule(link),
          new SlowPathDetector(0, view.quacks, (frame, receiver) -> {}),
          new DeadPathDetector(new Schedule(link), view.quacks, sender -> false, entry -> true));

  @BeforeEach
  void sendFiveEntries() {
    for (long k = 1; k <= 5; k++) {
      view.log.append(Frame.of(List.of(Entry.of(k, new byte[100_000]))), k - 1, 0);
    }
  }

  @Test
  void aRunIsUnderWayWhileItsReceiverGetsData() {
    report(0, 0, true, 8 * SECOND);
    assertThat(isUnderWay(8 * SECOND)).isTrue();

    report(0, 0, false, 9 * SECOND);
    assertThat(isUnderWay(9 * SECOND)).isFalse();
  }

  @Test
  void anOldReportProvesNothing() {
    report(0, 0, true, SECOND);

    assertThat(isUnderWay(3 * SECOND)).isFalse();
  }

  @Test
  void anotherReceiverCountsOnlyIfOneMoreConfirmsIt() {
    report(1, 0, true, SECOND);
    assertThat(isUnderWay(SECOND)).isFalse();

    report(2, 0, true, 4 * SECOND);
    assertThat(isUnderWay(4 * SECOND)).isTrue();
  }

  @Test
  void aLaterRunOnTheSamePathProvesTheLoss() {
    report(0, 0b01110, true, SECOND);
    report(1, 0b01110, true, SECOND);
    assertThat(isUnderWay(SECOND)).as("overtaken on other paths").isTrue();

    report(0, 0b11110, true, SECOND);
    report(1, 0b11110, true, SECOND);
    assertThat(isUnderWay(SECOND)).isFalse();
  }

  @Test
  void aTrickleIsNotWaitedForIndefinitely() {
    long bound = view.quacks.inFlightBytes() * SECOND / TransitMonitor.MIN_BYTES_PER_SECOND;
    report(0, 0, true, bound - 1);

    assertThat(isUnderWay(bound - 1)).isTrue();
    assertThat(isUnderWay(bound)).isFalse();
  }

  @Test
  void aTrickleOfSmallEntriesDoesNotRestartTheWait() {
    arrive(5, 0);
    view.offer(200, 0);
    for (int i = 1; i <= 10; i++) {
      arrive(5 + i, i * SECOND / 2);
    }

    assertThat(monitor.isUnderWay(view.log.run(17), 0, 0, 5 * SECOND)).isFalse();
  }

  @Test
  void theTimeAfterEarlierRunsDoesNotCount() {
    arrive(0, 0);
    for (int i = 1; i <= 4; i++) {
      arrive(i, 3L * i * SECOND);
    }

    assertThat(monitor.isUnderWay(view.log.run(5), 0, 0, 12 * SECOND)).isTrue();
  }

  private void arrive(long upTo, long nowNanos) {
    for (int receiver = 0; receiver < 4; receiver++) {
      view.has(receiver, upTo, nowNanos);
      view.receivers[receiver].setReceiving(true, nowNanos);
    }
    monitor.onAck(nowNanos);
  }

  private void report(int receiver, long phi, boolean receiving, long nowNanos) {
    view.quacks.onAck(receiver, new Ack(0, 0, new long[] {phi}), nowNanos);
    view.receivers[receiver].setReceiving(receiving, nowNanos);
  }

  private boolean isUnderWay(long nowNanos) {
    return monitor.isUnderWay(view.log.run(1), 0, 0, nowNanos);
  }
}
