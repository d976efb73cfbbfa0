package io.picsou.cli;

import java.util.Map;
import picocli.CommandLine;

/**
 * Lets another module add subcommands to {@code picsou}, through {@link java.util.ServiceLoader}.
 */
public interface MoreCommands {
  /** Adds commands to the top level. It is not called if the arguments name another command. */
  void addCommands(CommandLine picsou);

  /**
   * Adds subcommands to some of the given commands, which are those that the arguments may name.
   */
  void addSubcommands(Map<String, CommandLine> commands);
}
