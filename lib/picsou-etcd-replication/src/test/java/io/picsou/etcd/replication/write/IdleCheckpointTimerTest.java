package io.picsou.etcd.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class IdleCheckpointTimerTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private final IdleCheckpointTimer pace =
      new IdleCheckpointTimer(Duration.ofSeconds(1), Duration.ofSeconds(5));

  /** Returns how many seconds pass until a checkpoint without changes is due. */
  private long pause(long from) {
    for (long second = 0; ; second++) {
      if (pace.due((from + second) * SECOND)) {
        return second;
      }
    }
  }

  @Test
  void doublesThePauseUntilSomethingChanges() {
    for (long expected : new long[] {1, 2, 4, 5, 5}) {
      assertThat(pause(100)).isEqualTo(expected);
      pace.wroteWithoutChanges();
    }
    pace.wroteWithChanges();
    assertThat(pause(500)).isEqualTo(1);
  }

  @Test
  void aWriteRestartsTheDelay() {
    assertThat(pace.due(0)).isFalse();
    pace.wroteWithChanges();
    assertThat(pace.due(2 * SECOND)).isFalse();
    assertThat(pace.due(3 * SECOND)).isTrue();
  }
}
