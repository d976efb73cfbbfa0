package io.picsou.lab.bench;

import io.picsou.cli.Picsou;
import io.picsou.cli.process.Interruption;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.grid.ComparisonRunner;
import io.picsou.lab.bench.grid.Graph;
import io.picsou.lab.bench.grid.Grid;
import io.picsou.lab.bench.grid.GridRun;
import io.picsou.lab.bench.grid.Point;
import io.picsou.lab.bench.grid.PointResult;
import io.picsou.lab.bench.grid.PointRunner;
import io.picsou.lab.bench.grid.ResultStore;
import io.picsou.lab.bench.grid.SimulatedRunner;
import io.picsou.lab.bench.rounds.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code picsou bench run}: measures or simulates the data points of the paper's evaluation. */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Measures every data point of the published evaluation that is not in the results"
          + " directory yet.",
      "You can interrupt and restart it at any time without losing results. Failed points are"
          + " recorded with their reason. The next run repeats them, and those with corrupt"
          + " files. 'bench report' plots the results.",
      "With --simulated, the protocol runs in virtual time on a model of the published"
          + " testbed, with 15 Gbit/s and 8 vCPUs per replica. This allows more replicas than"
          + " one machine can run."
    })
final class GridCommand implements Callable<Integer>, GridRun.Watch {
  private static final Timing THOROUGH = new Timing(3, 10, 3);
  private static final Timing QUICK = new Timing(2, 3, 1);
  private static final Timing VIRTUAL = new Timing(3, 2, 1);

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "The results directory. It is created if necessary.")
  private Path directory;

  @Option(
      names = "--graph",
      paramLabel = "NAME",
      description = "Only the graph whose name contains this. Default: all")
  private String graph;

  @Option(
      names = "--only",
      paramLabel = "TEXT",
      description = "Only points whose name contains this, as in n4-100B. See --list.")
  private String only = "";

  @Option(
      names = "--quick",
      description = "Fewer points, one round of 3 s each, for a first impression.")
  private boolean quick;

  @Option(
      names = "--simulated",
      description = "Simulate instead of measuring. Both kinds of results are plotted together.")
  private boolean simulated;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description =
          "How long each point is measured in each round. Default: 10, with --quick 3. Simulated:"
              + " at most so much virtual time, 2; less where nothing fails.")
  private Double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description =
          "Minimum warm-up time. It is extended up to eightfold while the JIT compiler is"
              + " busy or throughput is rising. Default: 3, with --quick 2, simulated 3")
  private Double warmup;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds. The results are medians. Default: 3, with --quick 1")
  private Integer rounds;

  @Option(names = "--list", description = "Print all graphs and points, and how long they take.")
  private boolean list;

  @Spec private CommandSpec spec;

  private int finished;

  @Override
  public Integer call() throws Exception {
    List<Graph> graphs = graphs();
    Timing timing = timing();
    PointRunner runner = runner();
    if (list) {
      GridText.list(graphs, this::wanted, runner, timing, out());
      return ExitCode.OK;
    }
    require(directory != null, "--results is missing: where to write the results");
    return Interruption.guard(interruption -> run(graphs, timing, runner, interruption));
  }

  private PointRunner runner() {
    String version = spec.root().version()[0];
    return simulated
        ? new SimulatedRunner(version)
        : new ComparisonRunner(Picsou.class, version, this::running);
  }

  private List<Graph> graphs() {
    List<Graph> all = quick ? Grid.quick() : Grid.full();
    try {
      return graph == null ? all : List.of(Grid.named(graph, all));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--graph: " + e.getMessage(), e);
    }
  }

  private Timing defaultTiming() {
    if (simulated) {
      return VIRTUAL;
    }
    return quick ? QUICK : THOROUGH;
  }

  private Timing timing() {
    Timing defaults = defaultTiming();
    require(seconds == null || seconds > 0, "--seconds must be positive");
    require(warmup == null || warmup >= 0, "--warmup must not be negative");
    require(rounds == null || rounds >= 1, "--rounds must be at least 1");
    require(
        rounds == null || !simulated,
        "--rounds: simulated results are deterministic; leave it out");
    return new Timing(
        warmup == null ? defaults.warmupSeconds() : warmup,
        seconds == null ? defaults.seconds() : seconds,
        rounds == null ? defaults.rounds() : rounds);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private boolean wanted(Point point) {
    return point.name().toLowerCase(Locale.ROOT).contains(only.toLowerCase(Locale.ROOT));
  }

  private int run(List<Graph> graphs, Timing timing, PointRunner runner, Interruption interruption)
      throws IOException {
    List<Point> points =
        GridRun.points(graphs, runner.kind()).stream().filter(this::wanted).toList();
    require(!points.isEmpty(), "there is no such point that can have results; see --list");
    ResultStore store = new ResultStore(directory);
    try (ResultStore.Lock lock = store.lock()) {
      GridRun run = new GridRun(store, runner, timing, this);
      List<Point> missing = run.missing(points);
      Duration total = run.total(missing);
      out()
          .printf(
              "%s points, %s of them there already; the others take about %s%n",
              points.size(), points.size() - missing.size(), GridText.duration(total));
      out().flush();
      return measure(run, missing, interruption);
    }
  }

  private int measure(GridRun run, List<Point> missing, Interruption interruption)
      throws IOException {
    List<PointResult> failed;
    try {
      failed = Workspace.run(null, interruption, files -> run.run(missing, files));
    } catch (InterruptedException e) {
      out()
          .printf(
              "interrupted after %s of %s points; run it again to resume%n",
              finished, missing.size());
      out().flush();
      return ExitCode.SOFTWARE;
    }
    failed.forEach(
        result -> out().printf("FAILED: %s: %s%n", result.point().name(), result.failure()));
    out().printf("done; 'picsou bench report --results %s' plots the results%n", directory);
    out().flush();
    return failed.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  @Override
  public void damaged(String message) {
    running(message + "; it will be measured again");
  }

  @Override
  public void running(String what) {
    spec.commandLine().getErr().println(what);
  }

  @Override
  public void finished(PointResult result) {
    finished++;
    out().println(GridText.line(result));
    out().flush();
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
