package io.picsou.sim;

import io.picsou.core.strategy.Strategy;
import io.picsou.sim.scenario.Profile;
import io.picsou.sim.scenario.Scenario;
import io.picsou.sim.scenario.ScenarioGenerator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Runs many histories (simulated runs), one per seed, on several threads. The result of a history
 * does not depend on the others or on the threads.
 *
 * @param strategies the strategies to choose from
 * @param profiles the fault profiles to choose from
 */
public record Campaign(List<Strategy> strategies, List<Profile> profiles) {
  /** The strategies whose guarantees the checkers verify. */
  public static final List<Strategy> CHECKED = List.of(Strategy.values());

  /** Returns a campaign over all strategies and all fault profiles. */
  public static Campaign everything() {
    return new Campaign(CHECKED, List.of(Profile.values()));
  }

  /** Returns the scenario that a seed generates. */
  public Scenario scenario(long seed) {
    return ScenarioGenerator.generate(seed, strategies, profiles);
  }

  /**
   * Runs {@code count} consecutive seeds, and waits for their results.
   *
   * @param progress receives the number of finished histories, on any of the threads
   */
  public Summary run(long firstSeed, long count, int threads, LongConsumer progress)
      throws InterruptedException {
    return run(firstSeed, count, threads, progress, Simulation::run);
  }

  /**
   * Runs {@code count} consecutive seeds with the given simulator.
   *
   * @param simulator runs each history, on any of the threads
   * @throws IllegalStateException if the simulator or the progress callback throws
   */
  public Summary run(
      long firstSeed,
      long count,
      int threads,
      LongConsumer progress,
      Function<Scenario, Outcome> simulator)
      throws InterruptedException {
    Summary summary = new Summary();
    AtomicLong nextSeed = new AtomicLong(firstSeed);
    AtomicLong done = new AtomicLong();
    Callable<Void> worker =
        () -> {
          for (long seed = nextSeed.getAndIncrement();
              seed < firstSeed + count && !Thread.currentThread().isInterrupted();
              seed = nextSeed.getAndIncrement()) {
            summary.add(simulator.apply(scenario(seed)));
            progress.accept(done.incrementAndGet());
          }
          return null;
        };
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      for (Future<Void> each : Stream.generate(() -> pool.submit(worker)).limit(threads).toList()) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("the simulator itself failed", e.getCause());
    } finally {
      pool.shutdownNow();
    }
    return summary;
  }
}
