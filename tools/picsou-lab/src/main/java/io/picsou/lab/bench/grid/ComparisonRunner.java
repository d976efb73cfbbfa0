package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.compare.CompareOptions;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.Comparison;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.SystemResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures points with {@code bench compare}.
 *
 * @param main the main class of the {@code picsou} command, with which the replicas' processes
 *     start
 * @param version the version of the command
 */
public record ComparisonRunner(Class<?> main, String version, Consumer<String> progress)
    implements PointRunner {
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
    long trial = overhead + (long) (1_000 * (timing.warmupSeconds() + timing.seconds()));
    return Duration.ofMillis(trial * timing.rounds() * (points.size() + 1));
  }

  @Override
  public List<PointResult> run(List<Point> points, Timing timing, Path directory)
      throws IOException, InterruptedException {
    CompareOptions options = Point.options(points, timing);
    options.clusters().check();
    try {
      Results all = new Comparison(options, main, version, progress).run(directory);
      return points.stream().map(point -> result(point, timing, all)).toList();
    } catch (IOException | RuntimeException e) {
      Thread.sleep(SIGNAL_MILLIS);
      throw e;
    }
  }

  private static PointResult result(Point point, Timing timing, Results all) {
    List<SystemResult> systems =
        Stream.of(point.system(), Comparison.CEILING)
            .map(name -> all.system(name).orElseThrow())
            .toList();
    return new PointResult(PointResult.Kind.MEASURED, point, timing, all.environment(), systems);
  }
}
