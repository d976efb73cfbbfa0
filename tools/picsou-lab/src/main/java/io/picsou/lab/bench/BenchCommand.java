package io.picsou.lab.bench;

import picocli.CommandLine.Command;

/** {@code picsou bench}: the parent of all benchmark commands. */
@Command(
    name = "bench",
    description = "Benchmarks Picsou and the baselines with the same source, network and sink.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CompareCommand.class,
      ConnectBenchCommand.class,
      GridCommand.class,
      ReportCommand.class,
      NetCommand.class,
      ReplicaCommand.class
    })
public final class BenchCommand {}
