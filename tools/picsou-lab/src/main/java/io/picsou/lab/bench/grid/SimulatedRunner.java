package io.picsou.lab.bench.grid;

import com.google.common.collect.Lists;
import io.picsou.core.strategy.Strategy;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.grid.PointResult.Kind;
import io.picsou.lab.bench.rounds.Environment;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.sim.experiment.Experiment;
import io.picsou.sim.experiment.ExperimentResult;
import io.picsou.sim.experiment.ExperimentRun;
import io.picsou.sim.experiment.KafkaBound;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Simulates points on the published testbed (docs/design/simulator.md). The simulation is
 * deterministic, so one round is enough.
 *
 * @param version of the command
 */
public record SimulatedRunner(String version) implements PointRunner {
  private static final String KAFKA = "KAFKA";

  /** The estimated time for a point, and for each of its replicas. */
  private static final long POINT_MILLIS = 100;

  private static final long REPLICA_MILLIS = 60;

  /** How many points are run before their files are written. */
  private static final int GROUP = 8;

  @Override
  public Kind kind() {
    return Kind.SIMULATED;
  }

  @Override
  public Duration total(List<Point> points, Timing timing) {
    return points.stream().map(SimulatedRunner::duration).reduce(Duration.ZERO, Duration::plus);
  }

  private static Duration duration(Point point) {
    return Duration.ofMillis(POINT_MILLIS + REPLICA_MILLIS * point.replicas());
  }

  /** Files are written after each group. */
  @Override
  public Collection<List<Point>> sideBySide(List<Point> points) {
    return Lists.partition(points, GROUP);
  }

  /** Simulates the points in parallel, with one thread for each CPU. */
  @Override
  public List<PointResult> run(List<Point> points, Timing timing, Path directory)
      throws IOException, InterruptedException {
    Environment here = Environment.here(version);
    ExecutorService pool = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<Future<PointResult>> running = new ArrayList<>();
      for (Point point : points) {
        running.add(pool.submit(() -> result(point, timing, here)));
      }
      List<PointResult> results = new ArrayList<>();
      for (Future<PointResult> point : running) {
        results.add(point.get());
      }
      return results;
    } catch (ExecutionException e) {
      throw new IOException("the simulation failed: " + e.getCause(), e.getCause());
    } finally {
      pool.shutdownNow();
    }
  }

  private static PointResult result(Point point, Timing timing, Environment here)
      throws InterruptedException {
    Round round = simulate(point, PublishedTestbed.virtual(point, timing));
    return PointResult.of(Kind.SIMULATED, point, timing, here, round);
  }

  private static Round simulate(Point point, Timing virtual) throws InterruptedException {
    if (point.system().equals(KAFKA)) {
      Experiment any = PublishedTestbed.experiment(point, Strategy.OST);
      return throughput(point, KafkaBound.entriesPerSecond(any)).round();
    }
    Experiment experiment = PublishedTestbed.experiment(point, Strategy.valueOf(point.system()));
    ExperimentResult figures =
        new ExperimentRun(experiment, virtual.warmupSeconds(), virtual.seconds())
            .run(SimulatedRunner::checkInterrupt);
    if (figures.entriesPerSecond() <= 0) {
      return new Round(Map.of(), List.of("nothing arrived everywhere while it was measured"));
    }
    ExperimentResult.Traffic moved = figures.traffic();
    return throughput(point, figures.entriesPerSecond())
        .put(Metrics.QUACKS, figures.quacksPerSecond())
        .put(Metrics.COPIES, moved.copies())
        .put(Metrics.CROSS_BYTES, moved.crossBytes())
        .put(Metrics.LOCAL_BYTES, moved.localBytes())
        .put(Metrics.ACK_BYTES, moved.ackBytes())
        .put(Metrics.RESENT, moved.resent())
        .put(Metrics.DROPPED, moved.dropped())
        .round();
  }

  private static Metrics throughput(Point point, double rate) {
    return new Metrics().put(Round.RATE, rate).put(Metrics.MEGABYTES, rate * point.bytes() / 1e6);
  }

  private static void checkInterrupt(double done) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }
}
