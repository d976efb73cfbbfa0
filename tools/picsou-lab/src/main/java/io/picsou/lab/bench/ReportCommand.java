package io.picsou.lab.bench;

import io.picsou.lab.bench.grid.Grid;
import io.picsou.lab.bench.grid.Report;
import io.picsou.lab.bench.grid.ReportBuilder;
import io.picsou.lab.bench.grid.ReportFiles;
import io.picsou.lab.bench.grid.ReportText;
import io.picsou.lab.bench.grid.ResultStore;
import io.picsou.lab.bench.rounds.Results;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code picsou bench report}: turns a results directory into graphs, tables and an HTML page. */
@Command(
    name = "report",
    sortOptions = false,
    description = {
      "Plots the results in a directory. It writes one image per graph to graphs/*.png, and a"
          + " self-contained report.html with all graphs and tables.",
      "Missing results are listed with the reason. Simulated results have dashed lines."
    })
final class ReportCommand implements Callable<Integer> {
  @Option(
      names = "--results",
      paramLabel = "DIR",
      required = true,
      description = "The directory that 'bench run' has written to.")
  private Path directory;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Report report = ReportBuilder.build(Grid.full(), new ResultStore(directory).all());
    Path page = ReportFiles.write(report, directory);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Results.JSON.writeValueAsString(report));
    } else {
      ReportText.print(report, out);
      out.printf("%n%s%n", page.toAbsolutePath());
    }
    out.flush();
    return report.damaged().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }
}
