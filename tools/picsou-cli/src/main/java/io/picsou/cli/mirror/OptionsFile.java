package io.picsou.cli.mirror;

import io.picsou.cli.process.SettingWarnings;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.runner.TextFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Replaces {@code --config FILE} with the options in that properties file, so that passwords do not
 * appear in the process list.
 */
public final class OptionsFile implements IParameterPreprocessor {
  /** These options are not allowed in a file. */
  private static final Set<String> NOT_IN_FILES = Set.of("config", "help", "version", "verbose");

  /** The positional parameters, in reverse order because they are pushed onto a stack. */
  private static final List<String> POSITIONAL = List.of("to", "from");

  @Override
  @SuppressWarnings("JdkObsolete") // picocli's interface uses Stack.
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (arguments.isEmpty()) {
      return false;
    }
    String file = arguments.pop();
    Properties given = read(command, file);
    SettingWarnings.print(Path.of(file), command.commandLine().getErr());
    Set<String> known =
        command.optionsMap().keySet().stream()
            .filter(name -> name.startsWith("--"))
            .map(name -> name.substring(2))
            .filter(name -> !NOT_IN_FILES.contains(name))
            .collect(Collectors.toCollection(TreeSet::new));
    for (String parameter : POSITIONAL) {
      if (given.remove(parameter) instanceof String addresses) {
        arguments.push(addresses.strip());
      }
    }
    for (String name : new TreeSet<>(given.stringPropertyNames())) {
      if (!known.contains(name)) {
        throw new ParameterException(
            command.commandLine(),
            "%s: there is no option '%s'; valid options are from, to, %s"
                .formatted(file, name, String.join(", ", known)));
      }
      arguments.push("--" + name + "=" + given.getProperty(name).strip());
    }
    return true;
  }

  private static Properties read(CommandSpec command, String file) {
    try {
      return TextFile.properties(Path.of(file));
    } catch (InvalidConfigurationException e) {
      throw new ParameterException(command.commandLine(), "--config " + e.getMessage(), e);
    }
  }
}
