package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class CommandsDocTest {
  private static final Path DOC = Path.of("..", "docs", "commands.md");

  @Test
  void thePageMatchesTheCommands() throws IOException {
    String text = CommandsDoc.text();
    if (Boolean.getBoolean("picsou.docs.write")) {
      Files.writeString(DOC, text);
    }

    assertThat(Files.readString(DOC))
        .as("docs/commands.md is out of date: run 'make docs'")
        .isEqualTo(text);
  }

  @Test
  void everyArgumentHasADescription() {
    List<CommandSpec> commands = CommandsDoc.below(Picsou.commandLine().getCommandSpec()).toList();

    assertThat(commands)
        .flatMap(CommandSpec::args)
        .isNotEmpty()
        .filteredOn(argument -> !argument.hidden() && argument.description().length == 0)
        .isEmpty();
  }
}
