package io.picsou.lab;

import io.picsou.cli.MoreCommands;
import io.picsou.lab.bench.BenchCommand;
import java.util.Map;
import picocli.CommandLine;

/** Adds the demos, the simulator and the benchmarks to the {@code picsou} command. */
public final class LabCommands implements MoreCommands {
  @Override
  public void addCommands(CommandLine picsou) {
    picsou
        .addSubcommand(new DemoCommand())
        .addSubcommand(new SimCommand())
        .addSubcommand(new BenchCommand());
  }

  @Override
  public void addSubcommands(Map<String, CommandLine> commands) {
    if (commands.containsKey("shim")) {
      commands.get("shim").addSubcommand(new ShimBrokersCommand());
    }
  }
}
