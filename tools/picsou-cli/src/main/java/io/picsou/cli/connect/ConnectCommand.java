package io.picsou.cli.connect;

import picocli.CommandLine.Command;

/** {@code picsou connect}: replicates etcd or log files through Kafka Connect. */
@Command(
    name = "connect",
    description = {
      "Replicates etcd or log files through the Kafka Connect workers of two sites.",
      "PAIR is a properties file with the addresses of both sides, such as"
          + " examples/pair.properties. Each command may be repeated: it resumes where it"
          + " stopped."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CheckCommand.class,
      StartCommand.class,
      PairStatusCommand.class,
      PairVerifyCommand.class,
      FailoverCommand.class,
      StopCommand.class,
      SettingsCommand.class
    })
public final class ConnectCommand {}
