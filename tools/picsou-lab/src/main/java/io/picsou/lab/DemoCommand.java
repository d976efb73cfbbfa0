package io.picsou.lab;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.picsou.cli.Picsou;
import io.picsou.cli.process.ErrorReport;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.process.ProgressDisplay;
import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.DemoComparison;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Workspace;
import io.picsou.lab.compare.CompareOptions;
import io.picsou.lab.compare.CompareReport;
import io.picsou.lab.compare.KafkaComparison;
import io.picsou.lab.demo.Demo;
import io.picsou.lab.demo.DemoOptions;
import io.picsou.lab.demo.DemoPage;
import io.picsou.lab.demo.DemoReport;
import io.picsou.lab.demo.DemoText;
import io.picsou.lab.demo.KafkaLibs;
import io.picsou.lab.demo.etcd.EtcdDemo;
import io.picsou.lab.demo.etcd.Installation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code picsou demo}: end-to-end replication between real processes, with a crash on each side.
 */
@Command(
    name = "demo",
    description = {
      "Replicates a log from cluster A to every replica of cluster B, and verifies the"
          + " copies. With --etcd, it fails over an etcd cluster instead.",
      "Without --etcd, each cluster has 3 replicas with a log file."
          + " Each replica is a process that runs its"
          + " connectors and uses gRPC on the loopback interface. While A's log grows, one"
          + " replica of each cluster is killed with kill -9."
    })
final class DemoCommand implements Callable<Integer> {
  private static final long LIMIT_SECONDS = 180;
  private static final long ETCD_LIMIT_SECONDS = 600;

  @Option(
      names = "--etcd",
      description =
          "Start two sites with etcd, Kafka and Connect workers on the loopback interface. Replicate"
              + " keys and a lease, kill a worker, destroy the primary, fail over, and verify the"
              + " standby. It needs neither Docker nor root.")
  private boolean etcd;

  @Option(
      names = "--stay",
      description = "With --etcd: only start the pair, and leave both sites running until Ctrl-C.")
  private boolean stay;

  @Mixin private KafkaLibs kafkaLibs;

  @Option(
      names = "--entries",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Number of entries to commit on A. Default: ${DEFAULT-VALUE}")
  private long entries;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Random seed for the sizes and contents of the entries. Default: ${DEFAULT-VALUE}")
  private long seed;

  @Option(
      names = "--limit",
      paramLabel = "SECONDS",
      description =
          "Fail if the demo takes longer than this. Default: "
              + LIMIT_SECONDS
              + ", or "
              + ETCD_LIMIT_SECONDS
              + " with --etcd")
  private Long limitSeconds;

  @Option(
      names = "--keep",
      paramLabel = "DIR",
      description = "Work in this directory, which must be new or empty, and keep all files.")
  private Path keepDirectory;

  @Option(
      names = "--page",
      paramLabel = "FILE",
      description =
          "Write the HTML report to this file. Default: picsou-demo.html in the directory of"
              + " --keep, or a new temporary file")
  private Path page;

  @Option(
      names = "--liar",
      description =
          "Use clusters of 4 replicas. Instead of being killed, one replica of A forges"
              + " entries, which no replica of B may deliver.")
  private boolean byzantine;

  @Option(
      names = "--compare",
      description =
          "First compare Picsou with plain Kafka, as picsou compare does, and at the end with the"
              + " paper's other protocols. This takes about six more minutes.")
  private boolean compare;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    if (entries < 100) {
      throw new ParameterException(spec.commandLine(), "--entries must be at least 100");
    }
    if (limit().toSeconds() < 1) {
      throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
    }
    if (etcd) {
      refuse(
          "does not apply to --etcd",
          "--entries",
          "--seed",
          "--page",
          "--liar",
          "--compare",
          "--json");
      return Interruption.guard(this::runEtcd);
    }
    refuse("needs --etcd", "--stay");
    if (page != null && !Files.isDirectory(page.toAbsolutePath().getParent())) {
      throw new ParameterException(
          spec.commandLine(), "--page: there is no directory for " + page.toAbsolutePath());
    }
    if (compare) {
      kafkaLibs.select();
    } else {
      refuse("needs --etcd or --compare", "--kafka-libs");
    }
    return Interruption.guard(this::run);
  }

  private Duration limit() {
    return Duration.ofSeconds(
        Objects.requireNonNullElse(limitSeconds, etcd ? ETCD_LIMIT_SECONDS : LIMIT_SECONDS));
  }

  private void refuse(String reason, String... options) {
    for (String option : options) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(spec.commandLine(), option + " " + reason);
      }
    }
  }

  private int runEtcd(Interruption interruption) throws IOException, InterruptedException {
    boolean keep = keepDirectory != null;
    // Kafka splits log.dirs and plugin.path at commas, and the shell splits PATH at colons.
    if (keep && keepDirectory.toAbsolutePath().toString().matches(".*[,:].*")) {
      throw new ParameterException(
          spec.commandLine(),
          "--keep: " + keepDirectory.toAbsolutePath() + " must not contain a comma or a colon");
    }
    Installation installation = Installation.find(kafkaLibs.directory());
    var options = new EtcdDemo.Options(createDirectory().toRealPath(), keep, stay, limit());
    return new EtcdDemo(
            installation, options, spec.commandLine().getOut(), spec.commandLine().getErr())
        .run(interruption);
  }

  private int run(Interruption interruption) throws IOException, InterruptedException {
    Path directory = createDirectory();
    try {
      return runAndReport(directory, interruption);
    } finally {
      if (keepDirectory == null) {
        TemporaryFiles.delete(directory);
      }
    }
  }

  private Path createDirectory() throws IOException {
    if (keepDirectory == null) {
      return Files.createTempDirectory("picsou-demo");
    }
    Path directory = Files.createDirectories(keepDirectory.toAbsolutePath());
    try (var files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        throw new ParameterException(
            spec.commandLine(), "--keep: " + keepDirectory + " is not empty");
      }
    }
    return directory;
  }

  /** Returns the exit code. The HTML report is written even if the demo fails. */
  private int runAndReport(Path directory, Interruption interruption)
      throws IOException, InterruptedException {
    Path html = reportPath(directory);
    if (!json) {
      print(out -> out.println("Page: " + html + " (written at the end)"));
    }
    DemoPage content = new DemoPage();
    try {
      Results kafka = compareWithKafka(directory, interruption, content);
      DemoReport report = runDemo(directory, interruption, content);
      DemoComparison.Result comparison = runComparison(directory, interruption, content);
      if (json) {
        String text = toJson(report, kafka, comparison, html);
        print(out -> out.println(text));
      }
      boolean ok =
          report.ok()
              && (!compare || (kafka.problems().isEmpty() && comparison.problems().isEmpty()));
      return ok ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (IOException | InterruptedException | RuntimeException e) {
      content.addFailure(interruption.requested() ? "interrupted" : ErrorReport.describe(e));
      throw e;
    } finally {
      Files.writeString(html, content.end());
    }
  }

  private void print(Consumer<PrintWriter> text) {
    PrintWriter out = spec.commandLine().getOut();
    text.accept(out);
    out.flush();
  }

  /** Returns the path of the HTML report. By default it is outside the temporary directory. */
  private Path reportPath(Path directory) {
    if (page != null) {
      return page.toAbsolutePath();
    }
    return keepDirectory == null
        ? directory.resolveSibling(directory.getFileName() + ".html")
        : directory.resolve("picsou-demo.html");
  }

  private DemoReport runDemo(Path directory, Interruption interruption, DemoPage content)
      throws IOException, InterruptedException {
    DemoOptions options =
        new DemoOptions(Picsou.class, directory, entries, seed, limit(), byzantine);
    DemoReport report;
    try (ProgressDisplay progress = ProgressDisplay.start("delivered", entries);
        Demo demo = new Demo(options, progress::to, interruption::requested)) {
      report = runOrRecordUnfinished(demo, content);
    }
    content.add(report);
    if (!json) {
      print(out -> DemoText.print(report, out));
    }
    return report;
  }

  private static DemoReport runOrRecordUnfinished(Demo demo, DemoPage content)
      throws IOException, InterruptedException {
    try {
      return demo.run();
    } catch (IOException | InterruptedException | RuntimeException e) {
      content.add(demo.unfinished());
      throw e;
    }
  }

  /** Returns null without {@code --compare}. */
  private Results compareWithKafka(Path directory, Interruption interruption, DemoPage content)
      throws IOException, InterruptedException {
    if (!compare) {
      return null;
    }
    KafkaComparison comparison = new KafkaComparison(new CompareOptions());
    PrintWriter err = spec.commandLine().getErr();
    Results results =
        Workspace.run(
            directory,
            interruption,
            files -> comparison.run(spec.root().version()[0], files, err::println));
    CompareReport report = new CompareReport(results);
    content.addSection(report::addTo);
    if (!json) {
      print(report::print);
      print(PrintWriter::println);
    }
    return results;
  }

  /** Compares the paper's protocols, or returns null without {@code --compare}. */
  private DemoComparison.Result runComparison(
      Path directory, Interruption interruption, DemoPage content)
      throws IOException, InterruptedException {
    if (!compare) {
      return null;
    }
    Path files = Files.createDirectory(directory.resolve("compare"));
    DemoComparison.Result result =
        DemoComparison.run(spec.root().version()[0], files, interruption);
    content.addComparison(result.summary(), result.table(), result.problems());
    if (!json) {
      print(out -> out.printf("%n%s", result.text()));
    }
    return result;
  }

  private static String toJson(
      DemoReport report, Results kafka, DemoComparison.Result comparison, Path html)
      throws IOException {
    JsonMapper mapper = JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
    ObjectNode all = mapper.valueToTree(report);
    all.put("page", html.toString());
    if (comparison != null) {
      all.set("kafka", mapper.valueToTree(kafka));
      all.set("comparison", mapper.valueToTree(comparison.details()));
    }
    return mapper.writeValueAsString(all);
  }
}
