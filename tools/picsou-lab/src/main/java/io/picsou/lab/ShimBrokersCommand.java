package io.picsou.lab;

import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.StopConditions;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.demo.KafkaLibs;
import io.picsou.testkit.LocalKafka;
import io.picsou.testkit.LocalKafkaOptions;
import io.picsou.testkit.LocalKafkaOptions.Place;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code picsou shim brokers}: a Kafka cluster to try the shims on. */
@Command(
    name = "brokers",
    modelTransformer = ShimBrokersCommand.RemoveConnectorOptions.class,
    description = {
      "Runs a new Kafka cluster on free ports of this machine, and prints its addresses.",
      "Stops it on SIGINT and SIGTERM."
    })
final class ShimBrokersCommand implements Callable<Integer> {
  private static final long TICK_MILLIS = 100;

  @Option(
      names = "--brokers",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of brokers. Default: ${DEFAULT-VALUE}")
  private int brokers;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "512m",
      description = "Maximum heap of each broker. Default: ${DEFAULT-VALUE}")
  private String heap;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory for the brokers' data, which is kept. Default: a temporary directory")
  private Path directory;

  @Mixin private KafkaLibs kafkaLibs;

  @Mixin private StopConditions stop;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    kafkaLibs.select();
    return Interruption.guard(this::run);
  }

  private int run(Interruption interruption) throws Exception {
    Path data = directory == null ? Files.createTempDirectory("picsou-kafka-") : directory;
    try (LocalKafka kafka = LocalKafka.start(options(data))) {
      PrintWriter out = spec.commandLine().getOut();
      out.println(kafka.bootstrap());
      out.flush();
      stop.begin();
      while (!interruption.requested() && !stop.met(kafka, true)) {
        Thread.sleep(TICK_MILLIS);
      }
    } finally {
      if (directory == null) {
        TemporaryFiles.delete(data);
      }
    }
    return ExitCode.OK;
  }

  private LocalKafkaOptions options(Path data) {
    return LocalKafkaOptions.in(data)
        .at(Collections.nCopies(brokers, Place.loopback()))
        .withHeap(heap);
  }

  /** Removes the stop conditions that concern connectors. */
  static final class RemoveConnectorOptions implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (String name : List.of("--until-idle", "--give-up", "--until-failure")) {
        command.remove(command.findOption(name));
      }
      return command;
    }
  }
}
