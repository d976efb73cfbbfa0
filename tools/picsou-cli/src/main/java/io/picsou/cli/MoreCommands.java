package io.picsou.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * Lets another module add subcommands to {@code picsou}, through {@link java.util.ServiceLoader}.
 */
public interface MoreCommands {
  /** Returns the annotated classes of further commands at the top level. */
  List<Class<?>> commands();

  /**
   * Adds subcommands to some of the given commands, which are those that the arguments may name.
   */
  void addSubcommands(Map<String, CommandLine> commands);
}
