package io.picsou.etcd.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MergePolicyTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long TRANSACTION = 2 * MILLISECOND;

  /** {@code System.nanoTime} can be negative. */
  private long now = -5_000 * MILLISECOND;

  private MergePolicy policy = new MergePolicy(true, now);

  /** Repeats a key for some time, with a pause before each change, and counts the merges. */
  private int repeatKey(long millis, long pauseNanos) {
    int merged = 0;
    for (long end = now + millis * MILLISECOND; now < end; ) {
      now += pauseNanos;
      if (policy.tryMerge(now)) {
        merged++;
      } else {
        policy.onTransaction(true, now, now + TRANSACTION);
        now += TRANSACTION;
      }
    }
    return merged;
  }

  @Test
  void neverMergesWhileTheSinkHasTimeToSpare() {
    assertThat(repeatKey(600_000, TRANSACTION / 2)).isZero();
  }

  @Test
  void writesEveryChangeOfAShortBurst() {
    assertThat(repeatKey(900, 0)).isZero();
  }

  @Test
  void mergesAllChangesOnceTheSinkHasBeenBusyForASecond() {
    long pause = MILLISECOND / 100;
    repeatKey(1_100, pause);
    assertThat(repeatKey(10_000, pause)).isEqualTo(1_000_000);
  }

  @Test
  void stopsMergingASecondAfterTheLoadHasFallen() {
    repeatKey(60_000, MILLISECOND / 100);
    repeatKey(1_100, 100 * MILLISECOND);
    assertThat(repeatKey(10_000, 10 * MILLISECOND)).isZero();
  }

  @Test
  void ignoresTransactionsThatNoRepeatedKeyHasCaused() {
    for (int i = 0; i < 10_000; i++) {
      policy.onTransaction(false, now, now + TRANSACTION);
      now += TRANSACTION;
    }
    assertThat(policy.tryMerge(now)).isFalse();
  }

  @Test
  void neverMergesIfDisabled() {
    policy = new MergePolicy(false, now);
    assertThat(repeatKey(60_000, 0)).isZero();
  }
}
