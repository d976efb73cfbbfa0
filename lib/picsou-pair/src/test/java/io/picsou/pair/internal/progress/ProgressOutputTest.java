package io.picsou.pair.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressOutputTest {
  private final List<String> lines = new ArrayList<>();
  private final FakeTime time = new FakeTime(() -> {});
  private final ProgressOutput out = new ProgressOutput(lines::add, time);

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.sleep(Duration.ofSeconds(1));
      out.tick();
    }
  }

  @Test
  void fillsEachPauseWithTheInnermostWait() {
    out.beginStep("drain");
    pass(3);
    out.say("a line");
    try (ProgressOutput.Waiting outer = out.beginWait()) {
      outer.set("the sink");
      try (ProgressOutput.Waiting inner = out.beginWait()) {
        inner.set("a worker");
        pass(4);
      }
      pass(4);
    }
    pass(4);

    assertThat(lines)
        .containsExactly(
            "a line",
            "  [7 s] waiting for a worker",
            "  [11 s] waiting for the sink",
            "  [15 s] current step: drain");
  }

  @Test
  void showsThePercentageUntilTheActivityEnds() {
    out.beginStep("promote");
    out.onProgress("restoring leases", 1, 3);
    pass(4);
    out.onProgress("restoring leases", 3, 3);
    pass(4);
    assertThat(lines)
        .containsExactly("  [4 s] restoring leases: 33%", "  [8 s] current step: promote");
  }

  @Test
  void isSilentDuringAQuestionAndAfterTheEnd() {
    assertThat(
            out.whileMuted(
                () -> {
                  pass(10);
                  return true;
                }))
        .isTrue();
    out.close();
    pass(10);

    assertThat(lines).isEmpty();
  }
}
