package io.picsou.cli.connect;

import picocli.CommandLine.Command;

/** {@code picsou connect}: mirrors one etcd cluster to another through Kafka Connect. */
@Command(
    name = "connect",
    description = {
      "Keeps an etcd cluster equal to another by Kafka Connect workers on both sides.",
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
