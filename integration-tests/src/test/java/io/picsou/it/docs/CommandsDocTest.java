package io.picsou.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class CommandsDocTest {
  private static final Path DOCS = Path.of("..", "docs", "reference");

  @Test
  void thePagesMatchTheCommands() throws IOException {
    for (Map.Entry<String, String> page : CommandsDoc.pages().entrySet()) {
      Path file = DOCS.resolve(page.getKey());
      if (Boolean.getBoolean("picsou.docs.write")) {
        Files.writeString(file, page.getValue());
      }

      assertThat(Files.readString(file))
          .as("docs/reference/%s is out of date: run 'make docs'", page.getKey())
          .isEqualTo(page.getValue());
    }
  }

  @Test
  void everyCommandIsOnExactlyOnePage() {
    String text = String.join("", CommandsDoc.pages().values());

    CommandsDoc.below(Picsou.commandLine().getCommandSpec())
        .map(each -> "# %1$s\n|\\| `%1$s` ".formatted(each.qualifiedName()))
        .forEach(entry -> assertThat(text.split(entry, -1)).as(entry).hasSize(2));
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
