package io.picsou.cli;

import java.util.List;

/**
 * Lets another module add subcommands to {@code picsou}, through {@link java.util.ServiceLoader}.
 */
public interface MoreCommands {
  /** Returns new instances of picocli commands, in the order in which the help should list them. */
  List<Object> commands();
}
