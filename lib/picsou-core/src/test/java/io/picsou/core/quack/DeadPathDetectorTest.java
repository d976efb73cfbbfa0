package io.picsou.core.quack;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.picsou.Fixtures;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.schedule.Schedule;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Of four senders and four receivers, where every turn has one entry: turn t has entry t + 1. */
class DeadPathDetectorTest {
  private record Path(int sender, int receiver) {}

  /** After so many turns each path had one. */
  private static final int ROUND = 16;

  /** So many rounds tell that a sender is not heard. */
  private static final int ENOUGH = DeadPathDetector.MIN_UNHEARD_STRIPES + 1;

  private static final long ROUND_NANOS =
      DeadPathDetector.TIMEOUT_NANOS / DeadPathDetector.MIN_UNHEARD_STRIPES;

  /** So many tell that a receiver tells nothing. */
  private static final int LONG = (int) (ReceiverProgress.SILENCE_NANOS / ROUND_NANOS) + 1;

  private static final long TURN = 2;

  private final Schedule schedule = new Schedule(Fixtures.link(4, 4));
  private SenderState view = new SenderState(Fixtures.link(4, 4), LinkOptions.defaults());
  private DeadPathDetector paths = new DeadPathDetector(schedule, view.quacks);
  private final Path first = path(TURN, 0);
  private final Path next = path(TURN, 1);
  private final Path third = path(TURN, 2);

  /** Where nothing is heard. */
  private final Set<Path> down = new HashSet<>();

  /** Who tells nothing. */
  private final Set<Integer> silent = new HashSet<>();

  private long now = -5;

  @Test
  void noSenderTakesOverWhileAllAreHeard() {
    rounds(ENOUGH);

    assertThat(dueAttempts()).containsOnly(0);
  }

  @Test
  void aPathThatStaysUnheardIsReplacedByTheNext() {
    down.add(first);
    rounds(ENOUGH - 1);
    assertThat(dueAttempts()).containsOnly(0);

    rounds(1);

    assertThat(due(next)).isEqualTo(1);
    assertThat(due(third)).isZero();
    assertThat(dueAttempts()).containsOnlyOnce(1);
  }

  /** Nothing was sent that could be heard. */
  @Test
  void silenceWithoutStripesProvesNothing() {
    down.add(first);
    rounds(DeadPathDetector.MIN_UNHEARD_STRIPES - 1);
    now += 2 * ReceiverProgress.SILENCE_NANOS;
    report();

    assertThat(dueAttempts()).containsOnly(0);
  }

  /** Everybody is idle, and then one is the first to tell what came. */
  @Test
  void anIdleReceiverIsNotSilent() {
    rounds(ENOUGH);
    now += 2 * ReceiverProgress.SILENCE_NANOS;
    offerRound();
    arrive();

    assertThat(dueAttempts()).containsOnly(0);
  }

  /** What had to be told was, before a quorum had told it. */
  @Test
  void aReceiverThatReportedFirstIsNotSilent() {
    offerRound();
    offerRound();
    report();
    arrive();
    now += 2 * ReceiverProgress.SILENCE_NANOS;
    assertThat(dueAttempts()).containsOnly(0);

    down.add(first);
    report();

    assertThat(dueAttempts()).containsOnly(0);
  }

  @Test
  void onlyTheReceiversOwnReportMarksAPathDead() {
    down.add(first);
    rounds(ENOUGH - 1);
    now += ROUND_NANOS;
    assertThat(dueAttempts()).containsOnly(0);

    report();

    assertThat(due(next)).isEqualTo(1);
  }

  @Test
  void activityRevivesAPath() {
    down.add(first);
    rounds(ENOUGH - 1);
    paths.onActivityReport(first.receiver, senders(first.sender), now);
    rounds(1);
    assertThat(dueAttempts()).containsOnly(0);

    rounds(ENOUGH);
    assertThat(due(next)).isEqualTo(1);
    paths.onActivityReport(next.receiver, senders(first.sender), now);
    paths.onActivityReport(first.receiver, senders(next.sender), now);
    assertThat(due(next)).isEqualTo(1);

    paths.onActivityReport(first.receiver, senders(next.sender, first.sender), now);
    assertThat(due(next)).isZero();
  }

  /** What one receiver tells may be a lie. */
  @Test
  void twoReportsAreNeededIfOneReceiverMayBeByzantine() {
    Cluster liars = Fixtures.cluster("B", 4, Thresholds.byzantine(4));
    view =
        new SenderState(new Link("link", Fixtures.cluster("A", 4), liars), LinkOptions.defaults());
    paths = new DeadPathDetector(schedule, view.quacks);
    down.add(first);
    rounds(LONG);
    assertThat(dueAttempts()).containsOnly(0);

    down.add(new Path(first.sender, next.receiver));
    rounds(ENOUGH + 1); // it is told no more after the first

    assertThat(due(next)).isEqualTo(1);
    assertThat(IntStream.of(dueAttempts()).sum()).as("next attempts on 2 paths").isEqualTo(2);
  }

  /** Where that happens again and again, all that is heard is late. */
  @Test
  void aFalseAlarmIncreasesTheTimeout() {
    down.add(first);
    rounds(ENOUGH);
    paths.onActivityReport(first.receiver, senders(first.sender), now);
    report();
    rounds(ENOUGH);
    assertThat(dueAttempts()).containsOnly(0);

    rounds(ENOUGH - 1);

    assertThat(due(next)).isEqualTo(1);
  }

  @Test
  void skipsSeveralDeadPaths() {
    down.addAll(Set.of(first, next));
    rounds(ENOUGH);

    assertThat(due(next)).isZero();
    assertThat(due(third)).isEqualTo(2);
  }

  @Test
  void allPathsToASilentReceiverAreDead() {
    silent.add(first.receiver);
    rounds(LONG - 1);
    assertThat(dueAttempts()).containsOnly(0);

    rounds(1);
    assertThat(due(next)).isEqualTo(1);
    assertThat(IntStream.of(dueAttempts()).sum()).as("next attempts on 4 paths").isEqualTo(4);

    view.has(first.receiver, view.log.offered(), now);

    assertThat(dueAttempts()).containsOnly(0);
  }

  /** Its other paths have had no turn yet, or not enough of them. */
  @Test
  void aDeadSenderIsDeadOnAllUnheardPaths() {
    IntStream.range(0, 4).forEach(receiver -> down.add(new Path(first.sender, receiver)));
    offerRound();
    arrive();
    IntStream.range(0, 4)
        .filter(receiver -> receiver != first.receiver)
        .forEach(receiver -> paths.onActivityReport(receiver, senders(first.sender), now));
    report();
    rounds(1);
    assertThat(dueAttempts()).containsOnly(0);
    now += DeadPathDetector.TIMEOUT_NANOS;

    paths.onActivityReport(first.receiver, senders(), now);

    assertThat(due(next)).isEqualTo(1);
    assertThat(IntStream.of(dueAttempts()).sum()).as("next attempts on 4 paths").isEqualTo(4);
  }

  @Test
  void afterALossAttemptsOnDeadPathsAreLeftOut() {
    down.add(next);
    rounds(ENOUGH);

    assertThat(paths.firstAlive(TURN, 0, now)).isZero();
    assertThat(paths.firstAlive(TURN, 1, now)).isEqualTo(2);
    assertThat(paths.firstAlive(TURN, 2, now)).isEqualTo(2);
    assertThat(paths.firstAlive(TURN, 5, now)).isEqualTo(6);
  }

  /** Nothing may be sent that would tell that a path works again. */
  @Test
  void deadPathsAreTriedAfterAFullRound() {
    down.add(next);
    rounds(ENOUGH);

    assertThat(path(TURN, 9)).isEqualTo(next);
    assertThat(paths.firstAlive(TURN, 9, now)).isEqualTo(9);
  }

  @Test
  void noAttemptIsSkippedIfAllPathsAreDead() {
    for (int sender = 0; sender < 4; sender++) {
      for (int receiver = 0; receiver < 4; receiver++) {
        down.add(new Path(sender, receiver));
      }
    }
    rounds(ENOUGH);

    assertThat(dueAttempts()).containsOnly(0);
    assertThat(paths.firstAlive(TURN, 1, now)).isEqualTo(1);
  }

  @Test
  void sendersThatDoNotExistAreIgnored() {
    down.add(first);
    rounds(ENOUGH);

    paths.onActivityReport(first.receiver, new long[] {1L << 4, -1, -1}, now);

    assertThat(due(next)).isEqualTo(1);
  }

  private Path path(long ofStripe, int attempt) {
    return new Path(schedule.sender(ofStripe, attempt), schedule.receiver(ofStripe, attempt));
  }

  /** Turns of all paths are offered and arrive in the end, and receivers tell whom they hear. */
  private void rounds(int rounds) {
    for (int i = 0; i < rounds; i++) {
      now += ROUND_NANOS;
      offerRound();
      arrive();
      report();
    }
  }

  private void offerRound() {
    view.offer(ROUND, now);
  }

  /** A quorum has everything. */
  private void arrive() {
    IntStream.range(0, 4)
        .filter(receiver -> !silent.contains(receiver))
        .limit(2)
        .forEach(receiver -> view.has(receiver, view.log.offered(), now));
    paths.countUnheardStripes(now);
  }

  private void report() {
    for (int id = 0; id < 4; id++) {
      int receiver = id;
      IntStream heard =
          IntStream.range(0, 4).filter(sender -> !down.contains(new Path(sender, receiver)));
      if (!silent.contains(id)) {
        view.has(id, view.log.offered(), now);
        paths.onActivityReport(id, senders(heard.toArray()), now);
      }
    }
  }

  /** What is due at once of another turn of the first path, if the sender of a path asks. */
  private int due(Path asking) {
    return due(asking.sender, TURN);
  }

  private int due(int sender, long ofStripe) {
    int attempt = paths.firstAlive(ofStripe, 0, now);
    return schedule.sender(ofStripe, attempt) == sender ? attempt : 0;
  }

  /** The same of the next turn of every path, whoever asks. */
  private int[] dueAttempts() {
    return IntStream.range(0, ROUND * 4).map(i -> due(i % 4, i / 4)).toArray();
  }

  private static long[] senders(int... ids) {
    return IntStream.of(ids).collect(BitSet::new, BitSet::set, BitSet::or).toLongArray();
  }
}
