package io.picsou.standby.pair.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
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
    out.beginStep("draining");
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
            "  [15 s] draining");
  }

  @Test
  void showsThePercentageUntilTheActivityEnds() {
    out.beginStep("promoting");
    out.onProgress("restoring leases", 1, 3);
    pass(4);
    out.onProgress("restoring leases", 3, 3);
    pass(4);
    assertThat(lines).containsExactly("  [4 s] restoring leases: 33%", "  [8 s] promoting");
  }

  @Test
  void isSilentDuringAQuestionAndAfterTheEnd() {
    assertThat(
            out.whileMuted(() -> {
              pass(10);
              return true;
            }))
        .isTrue();
    out.close();
    pass(10);

    assertThat(lines).isEmpty();
  }

  @Test
  void repeatsTheSameReportRarely() {
    out.beginStep("copying");
    pass(40);
    assertThat(lines).containsExactly("  [4 s] copying", "  [34 s] copying");
  }

  @Test
  void aTerminalKeepsOnlyTheSentences() {
    StringWriter written = new StringWriter();
    PrintWriter writer = new PrintWriter(written);
    try (ProgressOutput terminal =
        new ProgressOutput(line -> writer.print(line + "\n"), new StatusLine(writer), time)) {
      terminal.say("First.");
      terminal.say("  a detail");
      terminal.beginStep("copying");
      time.sleep(Duration.ofSeconds(1));
      terminal.tick();
      assertThat(screen(written)).isEqualTo("First.\n  [1 s] copying");
      terminal.say("Second.");
      terminal.say("  a detail");
    }
    assertThat(screen(written)).isEqualTo("First.\nSecond.\n");
  }

  private static String screen(StringWriter written) {
    return written.toString().replaceAll("[^\n]*\r\033\\[K|\033\\[\\?7[lh]", "");
  }

  @Test
  void advisesOnceDuringALongWaitButNotDuringWork() {
    out.adviseAfter(Duration.ofSeconds(15), activity -> "Still " + activity);
    out.onProgress("reading keys", 1, 3);
    pass(20);
    try (ProgressOutput.Waiting wait = out.beginWait()) {
      wait.set("the sink");
      pass(20);
      out.adviseAfter(Duration.ofSeconds(15), activity -> "Still there");
      pass(14);
      out.cancelAdvice();
      pass(20);
    }
    assertThat(lines)
        .filteredOn(line -> line.startsWith("Still"))
        .containsExactly("Still waiting for the sink");
  }
}
