package io.picsou.lab.bench;

import io.picsou.cli.Picsou;
import io.picsou.cli.process.Interruption;
import io.picsou.cli.status.Table;
import io.picsou.core.strategy.Strategy;
import io.picsou.lab.bench.compare.ClusterOptions;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.compare.SenderLoss;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.Rounding;
import io.picsou.lab.bench.rounds.SystemResult;
import io.picsou.lab.bench.rounds.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The comparison of the paper's protocols that {@code picsou demo --compare} runs. It counts the
 * traffic of a fixed load, because a maximum throughput depends on the JIT compiler for several
 * minutes.
 */
public final class DemoComparison {
  /**
   * The result of a comparison.
   *
   * @param text the report for a terminal
   * @param summary how it was measured, in a sentence or two
   * @param table the rows of the result table, starting with the header
   * @param problems the guarantees that were violated, if any
   * @param details all measurements, for the JSON output
   */
  public record Result(
      String text,
      String summary,
      List<List<String>> table,
      List<String> problems,
      Object details) {}

  private static final int REPLICAS = 4;
  private static final int BYTES = 10_000;
  private static final int ENTRIES_PER_SECOND = 100;

  /** Counts need no warm-up. In a shorter run, the resends of a new JVM would show in them. */
  private static final Timing TIMING = new Timing(0, 10, 1);

  private static final String METHOD =
      String.format(
          Locale.ROOT,
          """
          Each system replicates %1$d entries of %2$,d B per second from %3$d senders to %3$d receivers, which write
          them with fsync. Copies are counted per entry, where they arrive from the other cluster. The fewer
          its busiest sender sends, the more a system can carry over limited links. At the end, the first
          sender stops for good. docs/benchmarks.md compares the maximum throughputs.\
          """,
          ENTRIES_PER_SECOND,
          BYTES,
          REPLICAS);

  private static final Map<String, String> DESIGNS =
      Map.of(
          "PICSOU",
          "all replicas share the work",
          "OST",
          "one receiver per entry",
          "ATA",
          "all to all",
          "LL",
          "leader to leader",
          "OTU",
          "leader to a quorum");

  private DemoComparison() {}

  private static CompareOptions options() {
    return new CompareOptions(
        Arrays.stream(Strategy.values()).map(Strategy::name).toList(),
        new ClusterOptions(
            REPLICAS,
            REPLICAS,
            List.of(),
            new ThresholdOptions(Preset.CRASH, null, null),
            FaultMode.CORRECT,
            false),
        new Workload(BYTES, Source.GENERATOR, ENTRIES_PER_SECOND, /* durable= */ true),
        TIMING,
        new Hosting(false, Hosting.SHAPED_JAVA),
        Map.of());
  }

  /** Runs the comparison, with a directory for its temporary files. */
  public static Result run(String version, Path directory, Interruption interruption)
      throws IOException, InterruptedException {
    Comparison comparison =
        new Comparison(options(), Picsou.class, version, System.err::println)
            .withCeiling(false)
            .withSenderLoss();
    return result(Workspace.run(directory, interruption, comparison::run));
  }

  static Result result(Results measured) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    List<List<String>> table = table(measured);
    out.printf("%s%n%n", METHOD);
    Table.print(table, 2, out);
    out.println();
    measured.printVerdict(out);
    return new Result(text.toString(), METHOD, table, measured.problems(), measured);
  }

  private static List<List<String>> table(Results measured) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("system", "design", "copies", "from the busiest sender", "if a sender stops"));
    for (SystemResult system : measured.systems()) {
      Round round = system.rounds().get(0);
      rows.add(
          List.of(
              system.name(),
              DESIGNS.get(system.name()),
              Rounding.twoDigits(round.metrics().get(Metrics.COPIES)),
              Rounding.twoDigits(round.metrics().get(Comparison.BUSIEST_SENDER)),
              SenderLoss.of(round).text()));
    }
    return rows;
  }
}
