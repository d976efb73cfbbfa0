package io.picsou.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class StopConditionsTest {
  private final StopConditions conditions =
      CommandLine.populateCommand(new StopConditions(), "--until-idle", "120", "--give-up", "60");
  private final long startNanos = System.nanoTime();

  private boolean metAt(int second, boolean drained) {
    return conditions.met("no progress", drained, startNanos + TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void anIdleTimeDoesNotCountTowardsGivingUp() {
    metAt(0, true);
    metAt(100, true);

    assertThat(metAt(101, false)).isFalse();
    assertThat(metAt(159, false)).isFalse();
    assertThat(metAt(160, false)).isTrue();
    assertThat(conditions.stuck()).contains("60 s");
  }

  @Test
  void aSuspendedProcessDoesNotTakeItsLogForIdle() {
    metAt(0, true);
    for (int second = 200; second < 320; second++) {
      assertThat(metAt(second, true)).isFalse();
    }

    assertThat(metAt(320, true)).isTrue();
  }

  @Test
  void outagesWithoutProgressInBetweenAddUp() {
    metAt(0, false);
    metAt(40, false);
    metAt(50, true);

    assertThat(metAt(70, false)).isTrue();
  }
}
