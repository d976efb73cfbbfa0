package io.picsou.cli.shim;

import picocli.CommandLine.Command;

/** {@code picsou shim}: the plain Kafka baseline. */
@Command(
    name = "shim",
    description = {
      "Replicates a log through Kafka with plain clients, without Connect. This is the"
          + " benchmarks' baseline.",
      "Each replica of the sending side runs `produce`, each of the receiving side `consume`."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ShimProduceCommand.class, ShimConsumeCommand.class})
public final class ShimCommand {}
