package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** The help of the command with all its modules, as in the release archive. */
class HelpTest {
  private final CommandLine picsou = Picsou.commandLine();

  @Test
  void groupsAllCommandsByJobWithTheDemoFirst() {
    assertThat(picsou.getSubcommands().keySet()).first().isEqualTo("demo");
    assertThat(picsou.getUsageMessage(Ansi.OFF))
        .containsSubsequence(
            "Try Picsou:\n  demo ",
            "Replicate through Kafka Connect:\n  connect ",
            "\n  status ",
            "Replicate without Kafka:\n  mirror ",
            "Simulate and measure:\n  sim ")
        .doesNotContain("Commands:", "Other commands");
  }

  @Test
  void subcommandsKeepAPlainList() {
    assertThat(picsou.getSubcommands().get("log").getUsageMessage(Ansi.OFF))
        .contains("Commands:\n  append ");
  }
}
