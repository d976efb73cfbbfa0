package io.picsou.lab;

import io.picsou.cli.MoreCommands;
import io.picsou.lab.bench.BenchCommand;
import picocli.CommandLine;

/** Adds the demos, the simulator and the benchmarks to the {@code picsou} command. */
public final class LabCommands implements MoreCommands {
  @Override
  public void addTo(CommandLine picsou) {
    picsou
        .addSubcommand(new DemoCommand())
        .addSubcommand(new SimCommand())
        .addSubcommand(new BenchCommand());
    picsou.getSubcommands().get("shim").addSubcommand(new ShimBrokersCommand());
  }
}
