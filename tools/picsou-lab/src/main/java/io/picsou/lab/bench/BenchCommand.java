package io.picsou.lab.bench;

import io.picsou.cli.Picsou;
import io.picsou.cli.process.Interruption;
import io.picsou.lab.bench.net.ControlNamespace;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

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
public final class BenchCommand {
  /**
   * Runs the current command line again in a {@link ControlNamespace}, and returns its exit code.
   */
  static int runInControlNamespace(CommandSpec spec) throws Exception {
    List<String> arguments = spec.root().commandLine().getParseResult().originalArgs();
    return Interruption.guard(
        interruption -> ControlNamespace.run(Picsou.class, arguments, interruption::requested));
  }
}
