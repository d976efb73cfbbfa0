package io.picsou.lab.bench.grid;

import io.picsou.cli.process.TemporaryFiles;
import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareResult;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.compare.RoundResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures points with {@code bench compare}.
 *
 * @param main the main class of the {@code picsou} command, with which the replicas' processes
 *     start
 * @param version the version of the command
 */
public record ComparisonRunner(Class<?> main, String version) implements PointRunner {
  /** The estimated time to start, drain and verify a run. Each replica adds to it. */
  private static final long START_MILLIS = 2_000;

  private static final long REPLICA_MILLIS = 250;

  /** The estimated time to start etcd, and to drain its backlog. */
  private static final long ETCD_MILLIS = 15_000;

  /**
   * Ctrl-C also stops the replicas' processes, possibly before this process has seen the signal.
   */
  private static final long SIGNAL_MILLIS = 300;

  @Override
  public Duration total(List<Point> points, Timing timing) {
    Point any = points.get(0);
    long etcd = any.application() == Application.FILE ? 0 : ETCD_MILLIS;
    long overhead = START_MILLIS + etcd + REPLICA_MILLIS * any.replicas();
    return Comparison.total(Point.options(points, timing))
        .plusMillis(overhead * timing.rounds() * (points.size() + 1));
  }

  @Override
  public List<PointResult> run(List<Point> points, Timing timing, Watch watch)
      throws IOException, InterruptedException {
    CompareOptions options = Point.options(points, timing);
    options.clusters().check();
    double scale = (double) total(points, timing).toMillis() / Comparison.total(options).toMillis();
    Path directory = Files.createTempDirectory("picsou-bench");
    try {
      Comparison.Watch scaled =
          (what, done) -> watch.running(Duration.ofMillis((long) (done.toMillis() * scale)));
      CompareResult result = new Comparison(options, main, version, directory, scaled).run();
      return points.stream().map(point -> result(point, timing, result)).toList();
    } catch (IOException | RuntimeException e) {
      Thread.sleep(SIGNAL_MILLIS);
      watch.running(Duration.ZERO);
      throw e;
    } finally {
      TemporaryFiles.delete(directory);
    }
  }

  private static PointResult result(Point point, Timing timing, CompareResult all) {
    SystemResult own =
        all.systems().stream()
            .filter(system -> system.name().equals(point.system()))
            .findFirst()
            .orElseThrow();
    List<String> problems =
        own.rounds().stream().flatMap(ComparisonRunner::problems).distinct().toList();
    return new PointResult(
        PointResult.Kind.MEASURED,
        point,
        timing,
        all.environment(),
        problems.isEmpty() ? null : String.join("; ", problems),
        all.ceiling().summary().entriesPerSecond(),
        own.rounds(),
        own.summary());
  }

  private static Stream<String> problems(RoundResult round) {
    return round.verdict().problems().stream();
  }
}
