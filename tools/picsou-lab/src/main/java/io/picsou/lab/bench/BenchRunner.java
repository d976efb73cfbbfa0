package io.picsou.lab.bench;

import io.picsou.cli.Picsou;
import io.picsou.cli.process.Interruption;
import io.picsou.lab.bench.net.ControlNamespace;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the benchmark of a command, and writes its results where the options say. */
final class BenchRunner {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for log files and the servers' data. Default: the system's temporary directory")
  private Path data;

  @Option(names = "--json", description = "Print the results as JSON, with all rounds.")
  private boolean json;

  @Option(names = "--out", paramLabel = "FILE", description = "Write the JSON to this file, too.")
  private Path file;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  String version() {
    return spec.root().version()[0];
  }

  void progress(String line) {
    spec.commandLine().getErr().println(line);
  }

  /**
   * Returns the exit code.
   *
   * @param needsControlNamespace whether the command must run again in a {@link ControlNamespace}
   */
  int run(boolean needsControlNamespace, Workspace.Work<Results> benchmark) throws Exception {
    if (file != null
        && (Files.isDirectory(file) || !Files.isDirectory(file.toAbsolutePath().getParent()))) {
      throw new ParameterException(
          spec.commandLine(), "--out must name a file in an existing directory");
    }
    return Interruption.guard(interruption -> {
      if (needsControlNamespace && !ControlNamespace.isEntered()) {
        List<String> arguments = spec.root().commandLine().getParseResult().originalArgs();
        return ControlNamespace.run(Picsou.class, arguments, interruption::requested);
      }
      try {
        return report(Workspace.run(data, interruption, benchmark));
      } catch (InterruptedException e) {
        progress("interrupted; nothing was reported");
        return ExitCode.SOFTWARE;
      }
    });
  }

  private int report(Results results) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Results.JSON.writeValueAsString(results));
      out.flush();
    } else {
      results.print(out);
    }
    if (file != null) {
      Results.JSON.writeValue(file.toFile(), results);
    }
    return results.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }
}
