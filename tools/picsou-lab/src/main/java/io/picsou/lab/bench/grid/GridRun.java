package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.grid.PointResult.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Measures the points that a results directory lacks. A failed point is stored with its reason and
 * does not stop the others. The next run measures it again. Not thread-safe.
 */
public final class GridRun {
  /** Receives progress reports. */
  public interface Watch {
    /** Reports a corrupt result file, which will be replaced. */
    void damaged(String message);

    /** Reports which points run next. */
    void running(String what);

    /** Reports a result that has been stored, which may be a failure. */
    void finished(PointResult result);
  }

  private final ResultStore store;
  private final PointRunner runner;
  private final Timing timing;
  private final Watch watch;
  private final List<PointResult> failed = new ArrayList<>();

  public GridRun(ResultStore store, PointRunner runner, Timing timing, Watch watch) {
    this.store = store;
    this.runner = runner;
    this.timing = timing;
    this.watch = watch;
  }

  /**
   * Returns the distinct points of the graphs that can have results of a kind, in the order of the
   * graphs.
   */
  public static List<Point> points(List<Graph> graphs, Kind kind) {
    return graphs.stream()
        .flatMap(graph -> graph.points().stream())
        .filter(point -> point.obstacle(kind).isEmpty())
        .distinct()
        .toList();
  }

  /** Returns the points whose result is missing, failed or corrupt. */
  public List<Point> missing(List<Point> points) throws IOException {
    List<Point> missing = new ArrayList<>();
    for (Point point : points) {
      if (!present(point)) {
        missing.add(point);
      }
    }
    return missing;
  }

  private boolean present(Point point) throws IOException {
    try {
      Optional<PointResult> found = store.find(runner.kind(), point, timing);
      return found.isPresent() && !found.get().failed();
    } catch (DamagedResultException e) {
      watch.damaged(e.getMessage());
      return false;
    }
  }

  /** Estimates the time to run the points. */
  public Duration total(List<Point> points) {
    return runner.sideBySide(points).stream()
        .map(group -> runner.total(group, timing))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Measures points and writes a file for each.
   *
   * @param directory for temporary files
   * @return the failed results
   * @throws IOException if results cannot be written
   * @throws InterruptedException if the run was cancelled; stored results are kept
   */
  public List<PointResult> run(List<Point> points, Path directory)
      throws IOException, InterruptedException {
    for (List<Point> group : runner.sideBySide(points)) {
      measure(group, directory);
    }
    return failed;
  }

  /** If a group fails as a whole, its points are retried one by one. */
  private void measure(List<Point> group, Path directory) throws IOException, InterruptedException {
    watch.running(describe(group));
    List<PointResult> results;
    try {
      results = runner.run(group, timing, directory);
    } catch (IOException | RuntimeException e) {
      if (group.size() == 1) {
        keep(PointResult.failed(runner.kind(), group.get(0), timing, reason(e)));
      } else {
        for (Point point : group) {
          measure(List.of(point), directory);
        }
      }
      return;
    }
    for (PointResult result : results) {
      keep(result);
    }
  }

  private void keep(PointResult result) throws IOException {
    store.write(result);
    if (result.failed()) {
      failed.add(result);
    }
    watch.finished(result);
  }

  private static String reason(Exception e) {
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  private static String describe(List<Point> group) {
    if (group.stream().map(Point::setup).distinct().count() > 1) {
      return group.get(0).name() + " and others";
    }
    String systems = group.stream().map(Point::system).collect(Collectors.joining(","));
    return systems + " " + group.get(0).setup().name().substring(1);
  }
}
