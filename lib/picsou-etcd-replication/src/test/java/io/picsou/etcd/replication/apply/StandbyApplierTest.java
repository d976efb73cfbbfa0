package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.picsou.core.entry.Entry;
import io.picsou.core.entry.Frame;
import io.picsou.rsm.UnansweredException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Several replicas apply one log to one target. */
class StandbyApplierTest {
  private static final Duration STEP = Duration.ofMillis(600);

  private long now = Duration.ofDays(1).toNanos();

  /** What etcd holds, and how many transactions it was sent. */
  private long checkpoint;

  private int transactions;

  /** How many steps of a large entry another replica has written. */
  private long steps;

  private final class Target implements StandbyApplier.Shared {
    private long applied;
    private boolean overtaken;
    private long seenSteps;
    private long yielded;
    private boolean wroteLast;

    @Override
    public long applied() {
      return applied;
    }

    @Override
    public void apply(Frame run) {
      if (run.last() <= applied) {
        return;
      }
      transactions++;
      overtaken |= checkpoint != applied;
      wroteLast = checkpoint < run.last();
      checkpoint = Math.max(checkpoint, run.last());
      applied = checkpoint;
    }

    @Override
    public boolean wroteLast() {
      return wroteLast;
    }

    @Override
    public void refresh() {
      applied = checkpoint;
      seenSteps = steps;
    }

    @Override
    public boolean wasOvertaken() {
      boolean was = overtaken;
      overtaken = false;
      return was;
    }

    @Override
    public long progress() {
      return applied + seenSteps;
    }

    @Override
    public long yieldedSequence() {
      return yielded;
    }

    @Override
    public void flush() {
      if (steps != seenSteps) {
        transactions++;
        seenSteps = steps;
        overtaken = true;
        yielded = applied + 1;
        throw new UnansweredException("another replica applies the entry in steps");
      }
    }

    @Override
    public void close() {}
  }

  private StandbyApplier replica(int rank) {
    return new StandbyApplier(new Target(), Duration.ofSeconds(2 + rank), () -> now);
  }

  @Test
  void leavesALargeEntryToTheReplicaWhoseStepsContinue() throws InterruptedException {
    StandbyApplier standby = replica(0);
    for (int i = 0; i < 20; i++) {
      steps++;
      now += STEP.toNanos();
      assertThatThrownBy(standby::keepUp).isInstanceOf(UnansweredException.class);
    }
    assertThat(transactions).isEqualTo(1);

    now += Duration.ofSeconds(2).toNanos();
    standby.keepUp();
    standby.apply(entry(1));
    assertThat(checkpoint).isEqualTo(1);
  }

  private static Frame entry(long sequence) {
    return Frame.of(List.of(Entry.of(sequence, new byte[64])));
  }

  @Test
  void theSlowerOneStandsByAndWritesNothing() throws InterruptedException {
    StandbyApplier first = replica(0);
    StandbyApplier second = replica(1);
    first.apply(entry(1));
    second.apply(entry(1));
    assertThat(transactions).as("both thought that they lead").isEqualTo(2);

    first.apply(entry(2));
    now += STEP.toNanos();
    second.apply(entry(2));
    assertThatThrownBy(() -> second.apply(entry(3))).isInstanceOf(UnansweredException.class);
    assertThat(transactions).isEqualTo(3);
  }

  private static Frame entries(long first, long last) {
    return Frame.of(
        LongStream.rangeClosed(first, last).mapToObj(k -> Entry.of(k, new byte[64])).toList());
  }

  @Test
  void theReplicaThatHasWrittenLastStaysActive() throws InterruptedException {
    StandbyApplier first = replica(0);
    StandbyApplier second = replica(1);
    first.apply(entry(1));
    second.apply(entries(1, 2));
    first.apply(entry(2));

    assertThatThrownBy(() -> first.apply(entry(3))).isInstanceOf(UnansweredException.class);
    second.apply(entry(3));
    assertThat(checkpoint).isEqualTo(3);
  }

  @Test
  void theReplicaThatHasWrittenLastAlsoStaysActiveInALaterRestart() throws InterruptedException {
    StandbyApplier survivor = replica(0);
    replica(1).apply(entry(1));
    survivor.apply(entries(1, 2));

    now += Duration.ofHours(1).toNanos();
    replica(1).apply(entry(3));
    survivor.apply(entries(3, 4));

    survivor.apply(entry(5));
    assertThat(checkpoint).isEqualTo(5);
  }

  @Test
  void replicasDoNotKeepOvertakingEachOther() throws InterruptedException {
    StandbyApplier first = replica(0);
    StandbyApplier second = replica(1);
    first.apply(entry(1));
    second.apply(entries(1, 2));
    first.apply(entries(2, 3));
    second.apply(entries(3, 4));

    assertThatThrownBy(() -> second.apply(entry(5))).isInstanceOf(UnansweredException.class);
  }

  @Test
  void aStandbyTakesOverOnlyWhenTheCheckpointStalls() throws InterruptedException {
    StandbyApplier first = replica(0);
    StandbyApplier second = replica(1);
    first.apply(entry(1));
    second.apply(entry(1));

    assertThatThrownBy(() -> second.apply(entry(2))).isInstanceOf(UnansweredException.class);
    now += Duration.ofMillis(2999).toNanos();
    assertThatThrownBy(() -> second.apply(entry(2))).isInstanceOf(UnansweredException.class);
    now += Duration.ofMillis(1).toNanos();
    second.apply(entry(2));
    assertThat(checkpoint).isEqualTo(2);
  }

  @Test
  void aNeedlessTakeoverMakesAStandbyWaitLongerForAMinute() throws InterruptedException {
    StandbyApplier standby = replica(0);
    checkpoint = 1;
    standby.apply(entry(1));
    assertThat(secondsUntilApplied(standby, 2)).isEqualTo(2);
    checkpoint = 3;
    standby.apply(entry(3));
    assertThat(secondsUntilApplied(standby, 4)).isEqualTo(6);

    now += Duration.ofMinutes(1).toNanos();
    checkpoint = 5;
    standby.apply(entry(5));
    assertThat(secondsUntilApplied(standby, 6)).isEqualTo(2);
  }

  private int secondsUntilApplied(StandbyApplier replica, long sequence)
      throws InterruptedException {
    int seconds = 0;
    readUpTo(replica, sequence);
    while (checkpoint < sequence && seconds < 100) {
      seconds++;
      now += Duration.ofSeconds(1).toNanos();
      readUpTo(replica, sequence);
    }
    return seconds;
  }

  /** The checkpoint of an idle log has not moved for a long time when an entry arrives. */
  @Test
  void aStandbyLeavesTheFirstEntryAfterAPauseToTheActiveApplier() throws InterruptedException {
    StandbyApplier first = replica(0);
    StandbyApplier second = replica(1);
    first.apply(entry(1));
    second.apply(entry(1));
    for (int next = 2; next < 5; next++) {
      now += Duration.ofHours(1).toNanos();
      Frame run = entry(next);
      assertThatThrownBy(() -> second.apply(run)).isInstanceOf(UnansweredException.class);
      first.apply(run);
      now += STEP.toNanos();
      second.apply(run);
    }
    assertThat(transactions).isEqualTo(5);
  }

  /** Replicas die, stall and come back: each entry is applied, and mostly by one transaction. */
  @Test
  void someReplicaAlwaysMakesProgress() throws InterruptedException {
    SplittableRandom random = new SplittableRandom(7);
    StandbyApplier[] replicas = {replica(0), replica(1), replica(2)};
    int rounds = 4_000;
    int alive = 0;
    for (int round = 0; round < rounds; round++) {
      now += STEP.toNanos();
      if (round % 100 == 0) {
        alive = random.nextInt(1, 8);
      }
      for (int i = 0; i < replicas.length; i++) {
        if ((alive >> i & 1) == 1) {
          readUpTo(replicas[i], round + 1);
        }
      }
    }
    assertThat(checkpoint).isGreaterThan(rounds - 10);
    assertThat(transactions).isLessThan(rounds + 200);
  }

  /** Reads its copy of the log up to its end, or to what another one has yet to apply. */
  private static void readUpTo(StandbyApplier replica, long end) throws InterruptedException {
    try {
      for (long next = replica.applied() + 1; next <= end; next++) {
        replica.apply(entry(next));
      }
    } catch (UnansweredException waits) {
      // The same entry is retried in the next round.
    }
  }
}
