package io.picsou.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.picsou.cli.connect.ConnectCommand;
import io.picsou.cli.failover.PromoteCommand;
import io.picsou.cli.failover.RescueCommand;
import io.picsou.cli.log.LogCommand;
import io.picsou.cli.mirror.MirrorCommand;
import io.picsou.cli.process.ErrorReport;
import io.picsou.cli.process.StandardOutput;
import io.picsou.cli.shim.ShimCommand;
import io.picsou.cli.status.StatusCommand;
import io.picsou.common.connect.PluginVersion;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The {@code picsou} command. */
@Command(
    name = "picsou",
    description = "Replicates the committed log of one replicated state machine to another.",
    mixinStandardHelpOptions = true,
    versionProvider = Picsou.Version.class,
    scope = ScopeType.INHERIT,
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:the command or its check failed",
      "2:invalid usage or configuration"
    })
public final class Picsou {
  private static final List<Class<?>> COMMANDS =
      List.of(
          MirrorCommand.class,
          ConnectCommand.class,
          PromoteCommand.class,
          RescueCommand.class,
          RunCommand.class,
          StatusCommand.class,
          LogCommand.class,
          ShimCommand.class);

  private static final Set<String> HELP_OPTIONS = Set.of("-h", "--help", "-V", "--version");

  private static final String LOG_LEVEL = "org.slf4j.simpleLogger.defaultLogLevel";

  /**
   * Kafka's clients warn on every retry, so they have their own level. Picsou's errors give the
   * cause.
   */
  private static final String KAFKA_LOG_LEVEL = "org.slf4j.simpleLogger.log.org.apache.kafka";

  @Option(
      names = {"-v", "--verbose"},
      scope = ScopeType.INHERIT,
      description = "Log more to standard error. Repeat it for debug output.")
  private boolean[] verbose = {};

  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"picsou " + PluginVersion.build()};
    }
  }

  private Picsou() {}

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    StandardOutput.install();
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    int exitCode = commandLine(List.of(args)).setOut(out).execute(args);
    out.flush();
    System.exit(StandardOutput.exitCode(exitCode));
  }

  /**
   * Returns the command, with its own subcommands and those of every {@link MoreCommands} on the
   * class path.
   */
  public static CommandLine commandLine() {
    return commandLine(List.of());
  }

  /**
   * Builds only the subcommands that the arguments need, because building all of them would take
   * most of a short command's time.
   */
  private static CommandLine commandLine(List<String> arguments) {
    List<MoreCommands> modules =
        ServiceLoader.load(MoreCommands.class).stream().map(ServiceLoader.Provider::get).toList();
    List<Class<?>> commands = new ArrayList<>(COMMANDS);
    modules.forEach(module -> commands.addAll(module.commands()));
    commands.sort(Comparator.comparing(Picsou::name, CommandGroups.ORDER));
    String first = arguments.isEmpty() ? "" : arguments.get(0);
    Predicate<Class<?>> isNamed = each -> name(each).equals(first);
    if (commands.stream().anyMatch(isNamed)) {
      commands.removeIf(isNamed.negate());
    }
    boolean onlyLists = arguments.size() == 1 && HELP_OPTIONS.contains(first);
    Picsou picsou = new Picsou();
    CommandLine all = new CommandLine(picsou);
    commands.forEach(each -> all.addSubcommand(onlyLists ? summary(each) : each));
    if (!onlyLists) {
      modules.forEach(module -> module.addSubcommands(all.getSubcommands()));
    }
    CommandGroups.install(all);
    return all.setExecutionStrategy(
            parsed -> {
              picsou.setUpLogging();
              refuseUndecodedArguments(parsed);
              return new CommandLine.RunLast().execute(parsed);
            })
        .setExecutionExceptionHandler(new ErrorReport());
  }

  private static String name(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }

  /** Returns what the list of commands shows of one. */
  private static CommandSpec summary(Class<?> type) {
    Command command = type.getAnnotation(Command.class);
    CommandSpec summary = CommandSpec.create().name(command.name());
    summary.usageMessage().header(command.header()).description(command.description());
    return summary;
  }

  /** Java replaces bytes that the locale's encoding lacks. A prefix would then match no key. */
  private static void refuseUndecodedArguments(CommandLine.ParseResult parsed) {
    for (int i = 0; i < parsed.originalArgs().size(); i++) {
      if (parsed.originalArgs().get(i).contains("\uFFFD")) {
        throw new CommandLine.ParameterException(
            parsed.commandSpec().commandLine(),
            "Argument %s is not valid %s. Set LC_ALL to an installed locale with its encoding"
                .formatted(i + 1, System.getProperty("native.encoding")));
      }
    }
  }

  /** Must run before the first logger is created, because that reads the levels. */
  private void setUpLogging() {
    if (verbose.length > 0) {
      String level = verbose.length > 1 ? "debug" : "info";
      System.setProperty(LOG_LEVEL, level);
      System.setProperty(KAFKA_LOG_LEVEL, level);
    }
  }
}
