package io.picsou.cli.log;

import picocli.CommandLine.Command;

/** {@code picsou log}: the log files of file RSMs. */
@Command(
    name = "log",
    description = "Writes, prints, verifies and trims log files.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AppendCommand.class,
      CatCommand.class,
      KeygenCommand.class,
      StatCommand.class,
      TrimCommand.class,
      VerifyCommand.class
    })
public final class LogCommand {}
