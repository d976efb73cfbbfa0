package io.picsou.core.quack;

import static io.picsou.core.pace.CongestionTimer.MAX_PAUSE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.Frame;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.Ack;
import io.picsou.core.protocol.LinkOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowReceiverThrottleTest {
  private static final long START = -77;
  private static final long STEP = MAX_PAUSE_NANOS / 10;
  private static final int ENTRIES = 4_000;

  /** The number of entries that a receiver may lack without lagging. */
  private static final int LIMIT = 320;

  private static final int MUCH = 2 * LIMIT;

  private SenderState view;
  private SlowReceiverThrottle throttle;

  SlowReceiverThrottleTest() {
    receivers(new Thresholds(1, 1), 1, 1, 1, 1);
  }

  private void receivers(Thresholds thresholds, long... stakes) {
    receivers(ENTRIES, thresholds, stakes);
  }

  /** Creates receivers that all have the entries up to {@code quacked}. */
  private void receivers(long quacked, Thresholds thresholds, long... stakes) {
    List<Replica> replicas =
        IntStream.range(0, stakes.length).mapToObj(i -> new Replica(i, "", stakes[i])).toList();
    int retention =
        SlowReceiverThrottle.MAX_LAG_DIVISOR
            * LIMIT
            * Frame.of(List.of(Fixtures.entry(1))).sizeBytes();
    LinkOptions options =
        new LinkOptions(
            1,
            1,
            64,
            LinkOptions.Acks.MEMORY,
            1 << 20,
            2 << 20,
            retention,
            Duration.ofMillis(2),
            Duration.ofMillis(100),
            Duration.ofSeconds(5));
    Link link =
        new Link("link", Fixtures.cluster("A", 1), new Cluster("B", 0, replicas, thresholds));
    view = new SenderState(link, options).offer(ENTRIES, START);
    throttle = new SlowReceiverThrottle(view.quacks, retention);
    IntStream.range(0, stakes.length).forEach(id -> holds(id, quacked, START));
  }

  private void lacks(int id, long entries, long nowNanos) {
    holds(id, view.quacks.quacked() - entries, nowNanos);
  }

  private void holds(int id, long entries, long nowNanos) {
    view.quacks.onAck(id, new Ack(0, entries, SenderState.NONE), nowNanos);
    throttle.onAck(id, nowNanos);
  }

  private boolean pauses(long nowNanos) {
    return throttle.pauseEndNanos(nowNanos) != Long.MAX_VALUE;
  }

  /** Returns how long the sender pauses while the given receivers keep reporting their lag. */
  private long pausedFor(long nanos, long progressPerStep, int... ids) {
    long paused = 0;
    for (long now = START, lacking = MUCH; now < START + nanos; now += STEP) {
      for (int id : ids) {
        lacks(id, lacking, now);
      }
      paused += pauses(now) ? STEP : 0;
      lacking -= progressPerStep;
    }
    return paused;
  }

  @Test
  void doesNotPauseForReceiversThatAreClose() {
    IntStream.range(0, 4).forEach(id -> lacks(id, LIMIT, START));
    assertThat(pauses(START)).isFalse();
  }

  @Test
  void doesNotPauseIfAllLaggingReceiversMayBeByzantine() {
    assertThat(pausedFor(MAX_PAUSE_NANOS, 0, 2)).isZero();
  }

  @Test
  void pausesForASecondWhereAnHonestReceiverLags() {
    receivers(new Thresholds(1, 0), 1, 1, 1);
    assertThat(pausedFor(10 * MAX_PAUSE_NANOS, 0, 2)).isEqualTo(MAX_PAUSE_NANOS);
  }

  @Test
  void pausesForHalfOfTheReceiversHoweverLittleStakeTheyHave() {
    receivers(new Thresholds(22, 22), 64, 1, 1, 1);
    assertThat(pausedFor(10 * MAX_PAUSE_NANOS, 0, 1)).isZero();
    assertThat(pausedFor(10 * MAX_PAUSE_NANOS, 0, 1, 2)).isEqualTo(MAX_PAUSE_NANOS);
  }

  @Test
  void pausesLongerWhereMoreThanULagAndOneMakesProgress() {
    assertThat(pausedFor(2 * SlowReceiverThrottle.LONG_PAUSE_NANOS, 1, 1, 2))
        .isEqualTo(SlowReceiverThrottle.LONG_PAUSE_NANOS + MAX_PAUSE_NANOS);
    receivers(new Thresholds(1, 1), 1, 1, 1, 1);
    assertThat(pausedFor(10 * MAX_PAUSE_NANOS, 0, 1, 2)).isEqualTo(MAX_PAUSE_NANOS);
  }

  @Test
  void aProvenByzantineReceiverCountsAsLagging() {
    for (int claims = 0; claims < 3; claims++) {
      view.receivers[0].checkForImpossibleAck(0, START + claims * 10L * MAX_PAUSE_NANOS);
    }
    assertThat(pausedFor(10 * MAX_PAUSE_NANOS, 1, 2)).isEqualTo(10 * MAX_PAUSE_NANOS);
  }

  @Test
  void thePauseEndsWhenTheReceiverIsCloseOrSilent() {
    receivers(new Thresholds(1, 0), 1, 1, 1);
    lacks(1, MUCH, START);
    assertThat(pauses(START)).isTrue();
    lacks(1, LIMIT, START + 1);
    assertThat(pauses(START + 1)).isFalse();

    lacks(1, MUCH, START + 2);
    assertThat(pauses(START + 2)).isTrue();
    assertThat(pauses(START + 2 + ReceiverProgress.SILENCE_NANOS)).isFalse();
  }

  @Test
  void pausesAgainOnlyForAReceiverThatHasAdvanced() {
    receivers(ENTRIES / 2, new Thresholds(1, 0), 1, 1, 1);
    lacks(1, MUCH, START);
    long later = START + MAX_PAUSE_NANOS;
    lacks(1, LIMIT, later);
    lacks(1, MUCH, later);
    assertThat(pauses(later)).as("one step forward, one back").isFalse();

    holds(0, ENTRIES, later);
    holds(2, ENTRIES, later);
    lacks(1, LIMIT, later);
    lacks(1, MUCH, later);
    assertThat(pauses(later)).isTrue();
  }

  @Test
  void pausesSoonerWhileMuchIsInFlight() {
    receivers(ENTRIES - 2 * LIMIT + LIMIT / 2, new Thresholds(1, 0), 1, 1, 1);
    lacks(1, LIMIT / 2, START);
    assertThat(pauses(START)).isFalse();
    lacks(1, LIMIT / 2 + 1, START);
    assertThat(pauses(START)).isTrue();
  }

  @Test
  void knowsWhenAPauseEnds() {
    receivers(new Thresholds(1, 0), 1, 1, 1);
    assertThat(throttle.pauseEndNanos(START)).isEqualTo(Long.MAX_VALUE);
    lacks(1, MUCH, START);
    assertThat(throttle.pauseEndNanos(START + 1)).isEqualTo(START + MAX_PAUSE_NANOS);
    assertThat(throttle.pauseEndNanos(START + MAX_PAUSE_NANOS)).isEqualTo(Long.MAX_VALUE);
  }
}
