package io.picsou.lab.compare;

import io.picsou.cli.process.Interruption;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Workspace;
import io.picsou.lab.demo.HtmlDocument;
import io.picsou.lab.demo.KafkaLibs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou compare}: Picsou and plain Kafka copy the same log. */
@Command(
    name = "compare",
    sortOptions = false,
    description = {
      "Compares Picsou with plain Kafka, on a generated log or on your own log and brokers.",
      "In three to five minutes, it measures the rate, the CPU time, the bytes that cross, the delay"
          + " at a steady load, and the pause after a sender is killed. It fails if a copy differs"
          + " from the log."
    })
public final class CompareCommand implements Callable<Integer> {
  @Mixin private CompareOptions options;

  @Mixin private KafkaLibs kafkaLibs;

  @Option(
      names = "--page",
      paramLabel = "FILE",
      description = "Write the HTML report to this file. Default: a new temporary file")
  private Path page;

  @Option(names = "--out", paramLabel = "FILE", description = "Write all rounds to a JSON file.")
  private Path file;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for the log, its copies and the brokers' data. Default: the system's temporary"
              + " directory")
  private Path data;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    for (Path output : Arrays.asList(page, file)) {
      if (output != null
          && (Files.isDirectory(output)
              || !Files.isDirectory(output.toAbsolutePath().getParent()))) {
        throw new ParameterException(
            spec.commandLine(), output + " must be a file in an existing directory");
      }
    }
    KafkaComparison comparison;
    try {
      comparison = new KafkaComparison(options);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    if (comparison.startsBrokers()) {
      kafkaLibs.select();
    }
    return Interruption.guard(interruption -> run(comparison, interruption));
  }

  private int run(KafkaComparison comparison, Interruption interruption)
      throws IOException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    String version = spec.root().version()[0];
    Results results;
    try {
      results =
          Workspace.run(
              data,
              interruption,
              directory -> comparison.run(version, directory.toAbsolutePath(), err::println));
    } catch (InterruptedException e) {
      // After a signal, the process exits as soon as this method has ended.
      err.println("interrupted; nothing was reported");
      return ExitCode.SOFTWARE;
    }
    report(results);
    return results.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private void report(Results results) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    CompareReport report = new CompareReport(results);
    report.print(out);
    if (file != null) {
      Results.JSON.writeValue(file.toFile(), results);
    }
    HtmlDocument html = new HtmlDocument();
    html.begin("Picsou and plain Kafka");
    report.addTo(html);
    Path path = page == null ? Files.createTempFile("picsou-compare", ".html") : page;
    Files.writeString(path, html.end());
    spec.commandLine().getErr().println("Page: " + path.toAbsolutePath());
  }
}
