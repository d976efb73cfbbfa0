package io.picsou.lab.bench.grid;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.strategy.Strategy;
import io.picsou.lab.bench.compare.ClusterOptions;
import io.picsou.lab.bench.compare.CompareOptions.Limits;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.sim.experiment.Experiment;
import io.picsou.sim.experiment.Experiment.Fault;
import io.picsou.sim.experiment.Experiment.Load;
import io.picsou.sim.experiment.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Turns a point into a simulation of the paper's testbed (docs/design/simulator.md). */
final class PublishedTestbed {
  /**
   * The window that a NIC of 15 Gbit/s needs. It is not larger, because a receiver that falls
   * further behind than its peers retain can hardly catch up at full speed. The connectors' default
   * windows are sized for replicas with 256 MB of memory.
   */
  private static final long WINDOW_BYTES = 64L << 20;

  /**
   * Tiny stripes are slower and take more memory in the simulator, so they get a smaller window.
   */
  private static final long TINY_STRIPES_WINDOW_BYTES = 32L << 20;

  /**
   * Timers for a network with a latency of 0.2 ms. The connectors' defaults allow for machines that
   * pause.
   */
  private static final Duration ACK_INTERVAL = Duration.ofNanos(500_000);

  private static final Duration MIN_REORDER_WINDOW = Duration.ofMillis(30);

  private static final long MBIT = 1_000_000;
  private static final long MILLIS = 1_000_000;

  /** The commit rate of etcd in the paper's testbed. */
  private static final double ETCD_BYTES_PER_SECOND = 70e6;

  /** A pair of nodes in different regions carries 50 MB/s. */
  private static final Limits REGIONS = new Limits(0, 400, 60);

  /** The shares of the virtual time that small and large entries need without faults. */
  private static final double SMALL_SHARE = 0.1;

  private static final double LARGE_SHARE = 0.3;

  /**
   * The replica that forwards most entries falls behind and catches up in slow cycles, which need
   * more time.
   */
  private static final double STAKE_SHARE = 0.15;

  private static final int LARGE_BYTES = 10_000;

  /** From this cluster size on, Picsou's takeover from crashed replicas needs its own warm-up. */
  private static final int LARGE_CLUSTER = 16;

  /** Depending on the jitter, that takeover lasts from 3 to 8 s with 19 replicas. */
  private static final double TAKEOVER_SECONDS = 10;

  private PublishedTestbed() {}

  /** Returns the virtual time to simulate. Only points with faults or a delay need all of it. */
  static Timing virtual(Point point, Timing timing) {
    boolean delayed = limits(point).rttMillis() > 0;
    double share = point.bytes() < LARGE_BYTES ? SMALL_SHARE : LARGE_SHARE;
    share = point.stake() > 1 ? Math.max(share, STAKE_SHARE) : share;
    share = delayed || point.faults() != FaultMode.CORRECT ? 1 : share;
    boolean isSlowTakeover =
        point.system().equals(Strategy.PICSOU.name())
            && point.faults() == FaultMode.CRASHED
            && point.replicas() >= LARGE_CLUSTER;
    double warmup = Math.max(timing.warmupSeconds() * share, isSlowTakeover ? TAKEOVER_SECONDS : 0);
    return new Timing(warmup, timing.seconds() * share, timing.rounds());
  }

  static Experiment experiment(Point point, Strategy strategy) {
    ClusterOptions clusters = point.clusters();
    return new Experiment(
        strategy,
        new Link("simulated", cluster(clusters, 0), cluster(clusters, 1)),
        options(point),
        new Load(point.bytes(), load(point)),
        Fault.valueOf(point.faults() == FaultMode.CORRECT ? "NONE" : point.faults().name()),
        testbed(limits(point)));
  }

  private static double load(Point point) {
    return point.application() == Application.FILE
        ? point.load()
        : ETCD_BYTES_PER_SECOND / point.bytes();
  }

  private static Limits limits(Point point) {
    return point.application() == Application.FILE ? point.limits() : REGIONS;
  }

  private static Testbed testbed(Limits limits) {
    Testbed testbed = Testbed.published();
    if (limits.nicMbit() > 0) {
      testbed = testbed.withNic(limits.nicMbit() * MBIT);
    }
    return limits.rttMillis() > 0 || limits.pairMbit() > 0
        ? testbed.withRegions((long) (limits.pairMbit() * MBIT), limits.rttMillis() * MILLIS)
        : testbed;
  }

  private static Cluster cluster(ClusterOptions options, int number) {
    List<Replica> replicas =
        IntStream.range(0, options.size(number))
            .mapToObj(id -> new Replica(id, "", options.stake(id)))
            .toList();
    return new Cluster("cluster " + number, 0, replicas, options.thresholds(number));
  }

  private static LinkOptions options(Point point) {
    LinkOptions defaults = LinkOptions.defaults();
    boolean tinyStripes = point.phi() != null && point.bytes() < LARGE_BYTES;
    long window = tinyStripes ? TINY_STRIPES_WINDOW_BYTES : WINDOW_BYTES;
    return new LinkOptions(
        defaults.stripe(),
        defaults.stripeBytes(),
        point.phi() == null ? defaults.phi() : point.phi(),
        defaults.acks(),
        window,
        2 * window,
        window,
        ACK_INTERVAL,
        MIN_REORDER_WINDOW,
        defaults.maxReorderWindow());
  }
}
