package io.picsou.lab.bench;

import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.replica.ReplicaHost;
import io.picsou.lab.demo.KafkaLibs;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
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
  @Mixin private CompareArguments arguments;

  @Option(names = "--no-ceiling", description = "Do not measure the raw gRPC stream.")
  private boolean noCeiling;

  @Mixin private BenchRunner runner;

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
    Comparison comparison =
        new Comparison(options, ReplicaHost.class, runner.version(), runner::progress)
            .withCeiling(!noCeiling);
    return runner.run(
        options.needsControlNamespace(),
        directory ->
            comparison
                .run(directory)
                .withRatioTo(Comparison.CEILING)
                .withRatioTo("KAFKA")
                .withRatioTo("ATA"));
  }
}
