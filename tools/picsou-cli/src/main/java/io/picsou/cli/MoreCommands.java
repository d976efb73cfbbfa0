package io.picsou.cli;

import picocli.CommandLine;

/**
 * Lets another module add subcommands to {@code picsou}, through {@link java.util.ServiceLoader}.
 */
public interface MoreCommands {
  /** Adds subcommands at any level. */
  void addTo(CommandLine picsou);
}
