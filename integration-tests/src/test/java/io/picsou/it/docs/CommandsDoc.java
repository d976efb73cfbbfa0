package io.picsou.it.docs;

import io.picsou.cli.Picsou;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command references from the definitions that {@code --help} prints. */
final class CommandsDoc {
  private static final Set<String> FOR_DEVELOPERS = Set.of("sim", "shim", "bench");

  private static final String INTRODUCTION =
      """
      # Commands

      <!-- Generated from the commands' definitions by `make docs`. Do not edit. -->

      This page lists the commands of `picsou` with their options. `picsou COMMAND --help` prints the same text.
      [Developer commands](developer-commands.md) covers the simulator, the Kafka baseline and the benchmarks.

      The command is the script `picsou` in the release archive, where it needs only Java 17 or newer. In a checkout, the script first builds what it
      needs with Maven.

      | Environment variable | Meaning |
      | --- | --- |
      | `JAVA_HOME` | The Java installation to use, instead of `java` on `PATH`. |
      | `PICSOU_OPTS` | Options for the JVM. They replace the default, which is a heap of 1 GB and the parallel collector. |
      | `PICSOU_CLASS_PATH` | The jars of [your own](../own-state-machine.md) connectors, readers and appliers, separated by colons. |

      """;

  private static final String DEVELOPER_INTRODUCTION =
      """
      # Developer commands

      <!-- Generated from the commands' definitions by `make docs`. Do not edit. -->

      These commands run the [simulator](../design/simulator.md), the [Kafka baseline](../kafka-baseline.md) and the [benchmarks](../benchmark-method.md).
      The benchmark commands exist only in a checkout. [Commands](commands.md) lists all others, and the environment variables.

      """;

  private final CommandSpec root = Picsou.commandLine().getCommandSpec();
  private final StringBuilder page;

  private CommandsDoc(String introduction) {
    this.page = new StringBuilder(introduction);
  }

  /** Returns the text of each page by its file name in docs/reference. */
  static Map<String, String> pages() {
    return Map.of(
        "commands.md", new CommandsDoc(INTRODUCTION).text(/* forDevelopers= */ false),
        "developer-commands.md",
            new CommandsDoc(DEVELOPER_INTRODUCTION).text(/* forDevelopers= */ true));
  }

  private String text(boolean forDevelopers) {
    List<CommandSpec> commands =
        subcommands(root)
            .filter(each -> FOR_DEVELOPERS.contains(each.name()) == forDevelopers)
            .toList();
    overview(commands);
    for (CommandSpec command : commands) {
      section(command);
      below(command).forEach(this::section);
    }
    return page.toString().stripTrailing() + "\n";
  }

  /** Returns all commands below the root that {@code --help} lists, each before its subcommands. */
  static Stream<CommandSpec> below(CommandSpec parent) {
    return subcommands(parent).flatMap(each -> Stream.concat(Stream.of(each), below(each)));
  }

  private static Stream<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(each -> !each.usageMessage().hidden())
        .distinct();
  }

  private void overview(List<CommandSpec> commands) {
    table("Command", commands.stream().map(CommandsDoc::link));
    page.append(
        "All commands have these options, and these exit codes unless they list others:\n\n");
    table("Option", root.options().stream().map(CommandsDoc::row));
    exitCodes(root);
  }

  private void section(CommandSpec command) {
    String level = command.parent().parent() == null ? "## " : "### ";
    page.append(level).append(command.qualifiedName()).append("\n\n");
    page.append("```text\n").append(synopsis(command)).append("\n```\n\n");
    for (String paragraph : command.usageMessage().description()) {
      if (!paragraph.isBlank()) {
        page.append(markdown(paragraph)).append("\n\n");
      }
    }
    table("Command", subcommands(command).map(CommandsDoc::link));
    table("Argument", arguments(command).map(CommandsDoc::row));
    if (!command.usageMessage().exitCodeList().equals(root.usageMessage().exitCodeList())) {
      exitCodes(command);
    }
  }

  /** Returns a command's parameters, and then the options that not all commands have. */
  private Stream<ArgSpec> arguments(CommandSpec command) {
    Stream<OptionSpec> own =
        command.options().stream().filter(each -> root.findOption(each.longestName()) == null);
    return Stream.<ArgSpec>concat(command.positionalParameters().stream(), own)
        .filter(each -> !each.hidden());
  }

  private String synopsis(CommandSpec command) {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (arguments(command).anyMatch(each -> each.isOption() && !each.required())) {
      words.add("[OPTIONS]");
    }
    arguments(command)
        .filter(each -> each.isOption() && each.required() && each.group() == null)
        .forEach(each -> words.add(usage((OptionSpec) each)));
    command.argGroups().stream()
        .filter(group -> group.validate() && group.multiplicity().min() > 0)
        .forEach(group -> words.add(group.synopsis()));
    for (ArgSpec parameter : command.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      words.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
    }
    if (!command.subcommands().isEmpty()) {
      words.add("COMMAND");
    }
    return String.join(" ", words);
  }

  private static Map.Entry<String, String> link(CommandSpec command) {
    String name = command.qualifiedName();
    return Map.entry(
        "[`%s`](#%s)".formatted(name, name.replace(' ', '-')),
        command.usageMessage().description()[0]);
  }

  private static Map.Entry<String, String> row(ArgSpec argument) {
    String name = argument instanceof OptionSpec option ? usage(option) : argument.paramLabel();
    return Map.entry("`" + name + "`", String.join(" ", argument.description()));
  }

  private static String usage(OptionSpec option) {
    String names = String.join(", ", option.names());
    if (option.arity().max() == 0) {
      return names;
    }
    return names + " " + option.paramLabel() + (option.splitRegex().isEmpty() ? "" : ",...");
  }

  private void exitCodes(CommandSpec command) {
    table(
        "Exit code",
        command.usageMessage().exitCodeList().entrySet().stream()
            .map(code -> Map.entry(code.getKey(), sentence(code.getValue()))));
  }

  private static String sentence(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + ".";
  }

  /** Appends a table of two columns, unless it has no rows. The second column is plain text. */
  private void table(String heading, Stream<Map.Entry<String, String>> rows) {
    String body =
        rows.map(
                row ->
                    "| %s | %s |\n".formatted(cell(row.getKey()), cell(markdown(row.getValue()))))
            .collect(Collectors.joining());
    if (!body.isEmpty()) {
      page.append("| %s | Meaning |\n| --- | --- |\n%s\n".formatted(heading, body));
    }
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  /** Converts help text, which is a format string, and sets options and variables as code. */
  private static String markdown(String help) {
    return help.replaceAll("%n|\\s+", " ")
        .replace("%%", "%")
        .replaceAll("<|(?<!-)\\*", "\\\\$0")
        .replaceAll("(?<![\\w-])--[a-z]+(?:-[a-z*]+)*|\\$[A-Z_]+", "`$0`")
        .strip();
  }
}
