package io.picsou.it.docs;

import io.picsou.cli.Picsou;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command references from the definitions that {@code --help} prints. */
final class CommandsDoc {
  private static final Set<String> FOR_DEVELOPERS = Set.of("sim", "shim", "bench");

  /** The headings of the options that several commands share, by the class that declares them. */
  private static final Map<String, String> SHARED_OPTIONS =
      Map.of(
          "RestLogin", "Connect login",
          "EtcdLogin$Source", "etcd login",
          "EtcdLogin$Target", "etcd target login");

  /** The heading of the other options that several commands define identically. */
  private static final String COMMON_OPTIONS = "Common options";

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
      | `PICSOU_OPTS` | Options for the JVM. They replace the default, which is a heap of 1 GB, and G1 for `picsou run` or else the parallel collector. A collector in `JAVA_TOOL_OPTIONS` or `JDK_JAVA_OPTIONS` replaces the default one too. |
      | `PICSOU_CLASS_PATH` | The jars of [your own](../own-state-machine.md) connectors, readers and appliers, separated by colons. |

      """;

  private static final String DEVELOPER_INTRODUCTION =
      """
      # Developer commands

      <!-- Generated from the commands' definitions by `make docs`. Do not edit. -->

      These commands run the [simulator](../design/simulator.md), the [Kafka baseline](../kafka-baseline.md) and the [benchmarks](../benchmark-method.md).
      `picsou COMMAND --help` lists their options. [Commands](commands.md) describes all others.

      """;

  private final CommandSpec root = Picsou.commandLine().getCommandSpec();
  private final Map<String, List<ArgSpec>> sharedOptions = new TreeMap<>();
  private final Set<String> commonOptions = new TreeSet<>();
  private final StringBuilder page;

  private CommandsDoc(String introduction) {
    this.page = new StringBuilder(introduction);
  }

  /** Returns the text of each page by its file name in docs/reference. */
  static Map<String, String> pages() {
    return Map.of(
        "commands.md", new CommandsDoc(INTRODUCTION).reference(),
        "developer-commands.md", new CommandsDoc(DEVELOPER_INTRODUCTION).developerList());
  }

  private String reference() {
    List<CommandSpec> commands =
        subcommands(root).filter(each -> !FOR_DEVELOPERS.contains(each.name())).toList();
    overview(commands);
    List<CommandSpec> all = commands.stream().flatMap(CommandsDoc::withSubcommands).toList();
    findCommonOptions(all);
    all.forEach(this::section);
    page.append("## ").append(COMMON_OPTIONS).append("\n\n");
    list(commonOptions.stream());
    sharedOptions.forEach((heading, options) -> {
      page.append("## ").append(heading).append("\n\n");
      list(options.stream().map(CommandsDoc::item));
    });
    return page.toString().stripTrailing() + "\n";
  }

  private void findCommonOptions(List<CommandSpec> commands) {
    List<String> items =
        commands.stream()
            .flatMap(this::arguments)
            .filter(each -> each.isOption() && sharedHeading(each).isEmpty())
            .map(CommandsDoc::item)
            .toList();
    items.stream()
        .filter(item -> Collections.frequency(items, item) > 1)
        .forEach(commonOptions::add);
  }

  private String developerList() {
    subcommands(root).filter(each -> FOR_DEVELOPERS.contains(each.name())).forEach(this::outline);
    return page.toString().stripTrailing() + "\n";
  }

  private void outline(CommandSpec command) {
    page.append("## ").append(command.qualifiedName()).append("\n\n");
    page.append(markdown(summary(command))).append("\n\n");
    table(
        "Command",
        below(command).map(each -> Map.entry("`" + each.qualifiedName() + "`", summary(each))));
  }

  private static String summary(CommandSpec command) {
    return command.usageMessage().description()[0];
  }

  private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
    return Stream.concat(Stream.of(command), below(command));
  }

  /** Returns all commands below the root that {@code --help} lists, each before its subcommands. */
  static Stream<CommandSpec> below(CommandSpec parent) {
    return subcommands(parent).flatMap(CommandsDoc::withSubcommands);
  }

  private static Stream<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(each -> !each.usageMessage().hidden())
        .distinct();
  }

  private void overview(List<CommandSpec> commands) {
    table("Command", commands.stream().map(CommandsDoc::row));
    page.append(
        "All commands have these options, and these exit codes unless they list others:\n\n");
    list(root.options().stream().map(CommandsDoc::item));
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
    links("Commands", subcommands(command).map(each -> link(each.name(), each.qualifiedName())));
    Map<String, List<ArgSpec>> byHeading =
        arguments(command).collect(Collectors.groupingBy(CommandsDoc::sharedHeading));
    List<ArgSpec> own = byHeading.getOrDefault("", List.of());
    byHeading.remove("");
    sharedOptions.putAll(byHeading);
    list(own.stream().filter(each -> !isCommon(each)).map(CommandsDoc::item));
    Stream<String> common =
        own.stream()
            .filter(this::isCommon)
            .map(each -> link("`" + ((OptionSpec) each).longestName() + "`", COMMON_OPTIONS));
    Stream<String> logins = byHeading.keySet().stream().sorted().map(each -> link(each, each));
    links("More options", Stream.concat(common, logins));
    if (!command.usageMessage().exitCodeList().equals(root.usageMessage().exitCodeList())) {
      exitCodes(command);
    }
  }

  private boolean isCommon(ArgSpec argument) {
    return commonOptions.contains(item(argument));
  }

  /** Returns the heading under which a shared option is listed, or "" for any other argument. */
  private static String sharedHeading(ArgSpec argument) {
    if (!(argument.userObject() instanceof Member member)) {
      return "";
    }
    String type = member.getDeclaringClass().getName();
    return SHARED_OPTIONS.getOrDefault(type.substring(type.lastIndexOf('.') + 1), "");
  }

  /** Appends a paragraph of links, unless there are none. */
  private void links(String label, Stream<String> links) {
    String text = links.collect(Collectors.joining(", "));
    if (!text.isEmpty()) {
      page.append(label).append(": ").append(text).append(".\n\n");
    }
  }

  private static String link(String text, String heading) {
    return "[%s](#%s)".formatted(text, anchor(heading));
  }

  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replace(' ', '-');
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

  private static Map.Entry<String, String> row(CommandSpec command) {
    String name = command.qualifiedName();
    return Map.entry(link("`" + name + "`", name), summary(command));
  }

  private static String item(ArgSpec argument) {
    String name = argument instanceof OptionSpec option ? usage(option) : argument.paramLabel();
    return "* `%s`: %s\n".formatted(name, markdown(String.join(" ", argument.description())));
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

  /** Appends a list, unless it has no items. */
  private void list(Stream<String> items) {
    String body = items.collect(Collectors.joining());
    if (!body.isEmpty()) {
      page.append(body).append('\n');
    }
  }

  /** Appends a table of two columns, unless it has no rows. The second column is plain text. */
  private void table(String heading, Stream<Map.Entry<String, String>> rows) {
    String body =
        rows.map(row ->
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
