package io.picsou.bench;

import picocli.CommandLine.Command;

/** {@code picsou bench}: measurements. */
@Command(
    name = "bench",
    description = "Benchmarks Picsou and the baselines with the same source, network and sink.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CompareCommand.class,
      ConnectCommand.class,
      GridCommand.class,
      ReportCommand.class,
      NetCommand.class,
      ReplicaCommand.class
    })
final class BenchCommand {}
