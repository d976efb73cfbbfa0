package io.picsou.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReconnectBackoffTest {
  private static final Duration MAX = Duration.ofSeconds(5);

  private ReconnectBackoff backoff = new ReconnectBackoff(Duration.ofMillis(100), MAX);

  private long[] nextMillis(int rounds, boolean misdirected) {
    return LongStream.range(0, rounds)
        .map(round -> backoff.nextNanos(false, misdirected) / 1_000_000)
        .toArray();
  }

  @Test
  void reachesTheMaximumOnlyInALongOutage() {
    assertThat(nextMillis(3, false)).containsExactly(100, 200, 400);
    assertThat(nextMillis(97, false)).containsOnly(500);
    assertThat(nextMillis(100, false)).containsOnly(5_000);
    backoff.reset();
    assertThat(nextMillis(4, false)).containsExactly(100, 200, 400, 500);
  }

  @Test
  void neverFallsBelowTheMinimum() {
    backoff = new ReconnectBackoff(Duration.ofSeconds(2), MAX);
    assertThat(nextMillis(3, false)).containsOnly(2_000);
  }

  @Test
  void growsSlowlyWhileOtherReceiversAnswer() {
    assertThat(nextMillis(7, true)).containsExactly(100, 100, 100, 100, 100, 100, 200);
  }

  @Test
  void aRefusalGetsTheMaximumAtOnce() {
    assertThat(backoff.nextNanos(true, false)).isEqualTo(MAX.toNanos());
  }
}
