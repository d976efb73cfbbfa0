package io.picsou.lab.bench;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.ProgressDisplay;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareResult;
import io.picsou.lab.bench.compare.CompareText;
import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.net.ControlNamespace;
import io.picsou.lab.bench.replica.ReplicaHost;
import io.picsou.lab.demo.KafkaLibs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code picsou bench compare}: measures several systems, and verifies their delivery guarantees.
 */
@Command(
    name = "compare",
    sortOptions = false,
    description = {
      "Runs the systems in alternating rounds, and compares their throughput at the correct"
          + " receivers.",
      "After each run, every receiver's entries are verified by digest. The command fails if"
          + " a system violates its guarantee."
    })
final class CompareCommand implements Callable<Integer> {
  /** Writes the raw results of benchmarks. */
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
          .build();

  private static final String TEMPORARY = "picsou-bench";

  @Mixin private CompareArguments arguments;

  @Option(names = "--no-ceiling", description = "Do not measure the raw gRPC stream.")
  private boolean noCeiling;

  @Option(names = "--json", description = "Print the result as JSON, with all rounds.")
  private boolean json;

  @Option(names = "--out", paramLabel = "FILE", description = "Write the JSON to this file, too.")
  private Path file;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for log files and the data of brokers and etcd. Default: the system's"
              + " temporary directory")
  private Path data;

  @Mixin private KafkaLibs kafkaLibs;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    CompareOptions options;
    try {
      options = arguments.options();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    if (options.startsBrokers()) {
      kafkaLibs.select();
    }
    if (options.needsControlNamespace() && !ControlNamespace.isEntered()) {
      return BenchCommand.runInControlNamespace(spec);
    }
    return Interruption.guard(interruption -> run(options, interruption));
  }

  private int run(CompareOptions options, Interruption interruption) throws IOException {
    Path directory = TemporaryFiles.create(data, TEMPORARY);
    try {
      CompareResult result = compare(options, directory, interruption);
      show(result);
      return result.problems().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (InterruptedException e) {
      return interrupted();
    } catch (IOException e) {
      if (interruption.requested()) {
        return interrupted();
      }
      throw e;
    } finally {
      TemporaryFiles.delete(directory);
    }
  }

  private int interrupted() {
    spec.commandLine().getErr().println("interrupted; nothing was reported");
    return ExitCode.SOFTWARE;
  }

  private CompareResult compare(CompareOptions options, Path directory, Interruption interruption)
      throws IOException, InterruptedException {
    Duration total = Comparison.total(options);
    try (ProgressDisplay progress = ProgressDisplay.start("measured ms", total.toMillis())) {
      Comparison.Watch watch =
          (what, done) -> {
            progress.to(done.toMillis());
            if (interruption.requested()) {
              throw new InterruptedException();
            }
          };
      String version = spec.root().version()[0];
      return new Comparison(options, ReplicaHost.class, version, directory, watch)
          .withCeiling(!noCeiling)
          .run();
    }
  }

  private void show(CompareResult result) throws IOException {
    if (file != null) {
      JSON.writeValue(file.toFile(), result);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(JSON.writeValueAsString(result));
    } else {
      CompareText.print(result, out);
    }
    out.flush();
  }
}
