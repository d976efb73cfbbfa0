package io.picsou.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the commands in {@code picsou --help} by their job. */
final class CommandGroups {
  private record Group(String heading, List<String> commands) {}

  /** They also name the commands of {@link MoreCommands}, which may be absent. */
  private static final List<Group> GROUPS =
      List.of(
          new Group("Try Picsou", List.of("demo", "compare")),
          new Group("Replicate through Kafka Connect", List.of("connect", "status")),
          new Group("Replicate without Kafka", List.of("mirror", "run")),
          new Group("Fail over etcd", List.of("promote", "rescue")),
          new Group("Work with log files", List.of("log")),
          new Group("Simulate and measure", List.of("sim", "shim", "bench")));

  private static final List<String> NAMES =
      GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

  /** Sorts the names of commands as the help lists them. */
  static final Comparator<String> ORDER =
      Comparator.comparingInt(name -> NAMES.contains(name) ? NAMES.indexOf(name) : NAMES.size());

  private static final int INDENT = 2;

  private CommandGroups() {}

  /** Replaces the list of commands in the help of the top-level command. */
  static void install(CommandLine picsou) {
    picsou.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
    picsou.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, CommandGroups::render);
  }

  private static String render(Help help) {
    Map<String, Help> commands = help.subcommands();
    int left = INDENT + commands.keySet().stream().mapToInt(String::length).max().orElse(0);
    int right = help.commandSpec().usageMessage().width() - left;
    StringBuilder text = new StringBuilder();
    commands.keySet().stream()
        .collect(
            Collectors.groupingBy(CommandGroups::heading, LinkedHashMap::new, Collectors.toList()))
        .forEach((heading, names) -> {
          TextTable table =
              TextTable.forColumns(
                  help.colorScheme(),
                  new Column(left, INDENT, Column.Overflow.SPAN),
                  new Column(right, INDENT, Column.Overflow.WRAP));
          for (String name : names) {
            UsageMessageSpec usage = commands.get(name).commandSpec().usageMessage();
            table.addRowValues(
                help.colorScheme().commandText(name),
                help.colorScheme().text(usage.description()[0]));
          }
          text.append(help.createHeading("%n%s:%n", heading)).append(table);
        });
    return text.toString();
  }

  private static String heading(String command) {
    return GROUPS.stream()
        .filter(group -> group.commands().contains(command))
        .map(Group::heading)
        .findFirst()
        .orElse("Other commands");
  }
}
