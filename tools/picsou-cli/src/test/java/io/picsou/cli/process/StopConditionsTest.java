package io.picsou.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class StopConditionsTest {
  private final StopConditions conditions =
      CommandLine.populateCommand(new StopConditions(), "--until-idle", "120", "--give-up", "60");
  private final long startNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);

  private Map<String, String> unconfirmed = Map.of();

  private boolean metAt(int second, boolean drained) {
    return conditions.met(
        "no progress",
        drained,
        isIdle -> unconfirmed,
        startNanos + TimeUnit.SECONDS.toNanos(second));
  }

  /** Checks every second in the closed range, and expects that the command continues. */
  private void continuesDuring(int firstSecond, int lastSecond, boolean drained) {
    for (int second = firstSecond; second <= lastSecond; second++) {
      assertThat(metAt(second, drained)).as("second %d", second).isFalse();
    }
  }

  @Test
  void anIdleTimeDoesNotCountTowardsGivingUp() {
    continuesDuring(0, 100, true);
    continuesDuring(101, 159, false);

    assertThat(metAt(160, false)).isTrue();
    assertThat(conditions.problem()).contains("60 s");
  }

  @Test
  void aSignalBeforeTheEndIsAFailure() {
    unconfirmed = Map.of("receiver", "no sender has declared the end");
    continuesDuring(0, 130, true);

    assertThat(conditions.problem()).contains("may be incomplete");
  }

  @Test
  void aTimeLimitIsAFailureOnlyIfTheEndWasWanted() {
    StopConditions both =
        CommandLine.populateCommand(new StopConditions(), "--until-idle=9", "--for=0");
    StopConditions timed = CommandLine.populateCommand(new StopConditions(), "--for=0");

    assertThat(both.met("progress", false)).isTrue();
    assertThat(both.problem()).contains("may be incomplete");
    assertThat(timed.met("progress", false)).isTrue();
    assertThat(timed.problem()).isNull();
  }

  @Test
  void aSuspendedProcessDoesNotTakeItsLogForIdle() {
    continuesDuring(0, 10, true);
    continuesDuring(200, 210, true);
    continuesDuring(400, 495, true);

    assertThat(metAt(496, true)).isTrue();
  }

  @Test
  void aSuspensionDoesNotCountTowardsGivingUp() {
    continuesDuring(0, 10, false);
    continuesDuring(200, 247, false);

    assertThat(metAt(248, false)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProcessWhoseChecksAreSlowStops(boolean drained) {
    assertThat(IntStream.iterate(0, second -> second <= 130, second -> second + 5))
        .anyMatch(second -> metAt(second, drained));
  }

  @Test
  void outagesWithoutProgressInBetweenAddUp() {
    continuesDuring(0, 40, false);
    continuesDuring(41, 50, true);
    continuesDuring(51, 69, false);

    assertThat(metAt(70, false)).isTrue();
  }

  @Test
  void givesUpOnAnUnconfirmedEndOnlyAfterTheIdleTime() {
    unconfirmed = Map.of("receiver", "no sender has declared it");
    continuesDuring(0, 179, true);
    assertThat(metAt(180, true)).isTrue();
    assertThat(conditions.problem())
        .contains("receiver cannot confirm a complete copy, because no sender has declared it");
  }

  @Test
  void waitsForAReceiverThatCatchesUp() {
    for (int second = 0; second < 500; second++) {
      unconfirmed = Map.of("sender", "receiver 2 has the entries up to " + second / 50);
      assertThat(metAt(second, true)).isFalse();
    }
    unconfirmed = Map.of();
    assertThat(metAt(500, true)).isTrue();
    assertThat(conditions.problem()).isNull();
  }
}
