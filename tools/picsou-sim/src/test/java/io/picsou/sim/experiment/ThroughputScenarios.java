package io.picsou.sim.experiment;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.experiment.Experiment.Fault;
import io.picsou.sim.experiment.Experiment.Load;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures throughput in virtual time. It runs inside a mutant's class loader, so its signatures
 * use only JDK types.
 */
public final class ThroughputScenarios {
  private static final int MEGABYTE = 1_000_000;
  private static final long SECOND = 1_000_000_000;

  private ThroughputScenarios() {}

  /** Returns the fractions of the network's capacity that a link uses in a scenario's runs. */
  public static DoubleSummaryStatistics rates(String scenario) throws InterruptedException {
    DoubleSummaryStatistics rates = new DoubleSummaryStatistics();
    switch (scenario) {
      case "crashes" -> rates.accept(rate(run(4, 1, MEGABYTE, 800, Fault.CRASHED, 5, 5), 100));
      case "false acks, a stall" -> {
        // A mutant's rate varies irregularly with the stall's length, so one run is not enough.
        // On slower NICs, the forwarding window would do part of the same work.
        for (int seconds = 1; seconds <= 6; seconds++) {
          ExperimentRun run = run(4, 1, MEGABYTE, 1_600, Fault.ACK_INF, 20, 10);
          run.stall(1, 6 * SECOND, (6 + seconds) * SECOND);
          rates.accept(rate(run, 200));
        }
      }
      default -> throw new IllegalArgumentException(scenario);
    }
    return rates;
  }

  private static double rate(ExperimentRun run, double capacity) throws InterruptedException {
    ExperimentResult result = run.run(done -> {});
    // A receiver that is catching up can be faster than the link.
    return Math.min(result.entriesPerSecond(), result.quacksPerSecond()) / capacity;
  }

  private static ExperimentRun run(
      int n, int byzantine, int bytes, long megabits, Fault fault, double warmup, double seconds) {
    Link link = new Link("link", cluster("A", n, byzantine), cluster("B", n, byzantine));
    Testbed testbed = Testbed.published().withNic(megabits * 1_000_000);
    Load load = new Load(bytes, 0);
    LinkOptions options = LinkOptions.defaults();
    return new ExperimentRun(
        new Experiment(Strategy.PICSOU, link, options, load, fault, testbed), warmup, seconds);
  }

  private static Cluster cluster(String id, int n, int byzantine) {
    List<Replica> replicas = IntStream.range(0, n).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(
        id, 0, replicas, byzantine == 0 ? Thresholds.crash(n) : Thresholds.byzantine(n));
  }
}
