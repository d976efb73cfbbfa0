package io.picsou.cli;

import io.picsou.cli.process.ErrorReport;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.SettingWarnings;
import io.picsou.cli.process.StopConditions;
import io.picsou.cli.process.TransferSummary;
import io.picsou.runner.ConnectorClasses;
import io.picsou.runner.ConnectorFile;
import io.picsou.runner.InvalidConfigurationException;
import io.picsou.runner.Pipeline;
import io.picsou.runner.PipelineOptions;
import io.picsou.runner.StatisticsFile;
import io.picsou.standby.pair.model.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code picsou run}: connectors wired in one process, without a broker. */
@Command(
    name = "run",
    description = {
      "Runs connectors without a broker, from properties or JSON files like those of Connect's"
          + " standalone mode.",
      "An in-memory topic connects the sources and sinks that name it. SIGINT and SIGTERM"
          + " stop the process without losing data.",
      "A failed connector is reported immediately, and the others keep running. The exit code"
          + " is then 1."
    })
final class RunCommand implements Callable<Integer> {
  /** How often the statistics are written and the stop conditions are checked. */
  private static final Duration TICK = Duration.ofMillis(100);

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Properties or JSON files, one per connector.")
  private List<Path> files;

  @Option(
      names = "--offsets",
      paramLabel = "FILE",
      defaultValue = "picsou.offsets",
      description = "File that stores the source offsets. Default: ${DEFAULT-VALUE}")
  private Path offsets;

  @Mixin private StopConditions stop;

  @Option(
      names = "--stats",
      paramLabel = "FILE",
      description = "Periodically write the metrics to this file, as JSON.")
  private Path statistics;

  @Option(
      names = "--commit-interval",
      paramLabel = "MS",
      defaultValue = "50",
      description = "Maximum time between two offset commits of a sink. Default: ${DEFAULT-VALUE}")
  private long commitMillis;

  /** True while writing the statistics fails, so that the failure is reported only once. */
  private boolean statisticsFailing;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    return Interruption.guard(this::run);
  }

  private int run(Interruption interruption) throws InterruptedException {
    List<ConnectorFile> connectors = read();
    Pipeline pipeline = Pipeline.start(connectors, options(connectors), this::report);
    long crossedBytes;
    try (pipeline) {
      waitFor(pipeline, interruption);
      // A process with both ends of a link sees each byte twice.
      crossedBytes = Math.max(linkBytes("sender"), linkBytes("receiver"));
    }
    say(
        new TransferSummary(pipeline.transferredEntries(), pipeline.transferTime(), crossedBytes)
            .line());
    List<String> failed =
        pipeline.failures().stream().map(Pipeline.Failure::connector).distinct().toList();
    if (stop.problem() != null) {
      say(stop.problem());
    }
    if (!failed.isEmpty()) {
      say("these connectors have failed, for the reasons above: " + String.join(", ", failed));
    }
    return failed.isEmpty() && stop.problem() == null ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  /** Returns the bytes between the clusters, as the running endpoints of one type count them. */
  private static long linkBytes(String type) {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    long bytes = 0;
    for (ObjectName name : server.queryNames(null, null)) {
      if (name.getDomain().equals("io.picsou") && type.equals(name.getKeyProperty("type"))) {
        try {
          bytes += (Long) server.getAttribute(name, "BytesAfterCompression");
        } catch (JMException | JMRuntimeException e) {
          // The endpoint has stopped since the query, and its task reports why.
        }
      }
    }
    return bytes;
  }

  private void report(Pipeline.Failure failure) {
    say(failure.connector() + " failed: " + ErrorReport.describe(failure.cause()));
    // Any other exception is a bug or a clash of libraries, which its message does not explain.
    if (!(failure.cause() instanceof KafkaException)) {
      failure.cause().printStackTrace(spec.commandLine().getErr());
      spec.commandLine().getErr().flush();
    }
  }

  private void say(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(line);
    err.flush();
  }

  private PipelineOptions options(List<ConnectorFile> connectors) {
    PipelineOptions defaults = PipelineOptions.of(offsets);
    return new PipelineOptions(
        offsets,
        Duration.ofMillis(commitMillis),
        defaults.topicBytesFor(connectors, Runtime.getRuntime().maxMemory()),
        defaults.topicRecords(),
        defaults.stopTimeout());
  }

  private List<ConnectorFile> read() {
    List<ConnectorFile> read = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (Path file : files) {
      try {
        read.add(resolved(ConnectorFile.readPropertiesOrJson(file)));
        SettingWarnings.print(file, spec.commandLine().getErr());
      } catch (InvalidConfigurationException e) {
        problems.add(e.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      throw new InvalidConfigurationException(problems);
    }
    return read;
  }

  /**
   * Replaces references to Kafka's own config providers, as a worker would. A password must not
   * keep any other reference, because that text would be easy to guess.
   */
  private static ConnectorFile resolved(ConnectorFile file) {
    String origin = file.origin() + ": ";
    String remedy = "picsou run has the providers env, file and directory";
    Map<String, String> settings = new HashMap<>(file.settings());
    settings.replaceAll((name, value) -> Secrets.resolveKnown(origin + name, value, remedy));
    for (String name : ConnectorClasses.passwordSettings(settings)) {
      settings.put(name, Secrets.resolve(origin + name, file.settings().get(name), remedy));
    }
    return new ConnectorFile(file.origin(), settings);
  }

  private void waitFor(Pipeline pipeline, Interruption interruption) throws InterruptedException {
    stop.begin();
    do {
      if (statistics != null) {
        writeStatistics(pipeline);
      }
    } while (!pipeline.await(TICK) && !interruption.requested() && !stop.met(pipeline));
  }

  /** A failure to write the statistics must not stop the connectors. */
  private void writeStatistics(Pipeline pipeline) {
    try {
      StatisticsFile.write(statistics, pipeline.progress());
      statisticsFailing = false;
    } catch (IOException e) {
      if (!statisticsFailing) {
        say(
            "--stats "
                + statistics
                + " cannot be written; the connectors continue without it: "
                + e);
      }
      statisticsFailing = true;
    }
  }
}
