package io.picsou.bench;

import picocli.CommandLine;

/**
 * The former name of the {@code picsou} command's main class.
 *
 * @deprecated use {@link io.picsou.cli.Picsou}
 */
@Deprecated
public final class Picsou {
  private Picsou() {}

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    io.picsou.cli.Picsou.main(args);
  }

  /** The command with all its subcommands, ready to be executed in this process. */
  public static CommandLine commandLine() {
    return io.picsou.cli.Picsou.commandLine();
  }
}
