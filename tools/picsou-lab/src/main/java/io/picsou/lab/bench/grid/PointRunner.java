package io.picsou.lab.bench.grid;

import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.grid.PointResult.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Measures points, or simulates them. */
public interface PointRunner {
  /** Returns the kind of results that this runner produces. */
  default Kind kind() {
    return Kind.MEASURED;
  }

  /** Groups the points that run together. By default, these differ only in their system. */
  default Collection<List<Point>> sideBySide(List<Point> points) {
    Map<Point, List<Point>> groups =
        points.stream()
            .collect(Collectors.groupingBy(Point::setup, LinkedHashMap::new, Collectors.toList()));
    return groups.values();
  }

  /** Estimates the time to run the points. */
  Duration total(List<Point> points, Timing timing);

  /**
   * Runs one group from {@link #sideBySide}.
   *
   * @param directory for temporary files
   * @return one result for each point, in the same order
   * @throws IOException if a failure leaves the whole group without results
   * @throws InterruptedException if the run was cancelled
   */
  List<PointResult> run(List<Point> points, Timing timing, Path directory)
      throws IOException, InterruptedException;
}
