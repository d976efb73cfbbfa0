package io.picsou.lab;

import io.picsou.cli.MoreCommands;
import io.picsou.lab.bench.BenchCommand;
import io.picsou.lab.compare.CompareCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Adds the demos, the simulator and the benchmarks to the {@code picsou} command. */
public final class LabCommands implements MoreCommands {
  @Override
  public List<Class<?>> commands() {
    return List.of(DemoCommand.class, CompareCommand.class, SimCommand.class, BenchCommand.class);
  }

  @Override
  public void addSubcommands(Map<String, CommandLine> commands) {
    if (commands.containsKey("shim")) {
      commands.get("shim").addSubcommand(new ShimBrokersCommand());
    }
  }
}
