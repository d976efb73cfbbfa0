package io.picsou.sim.experiment;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.entry.EntryCodec;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.Impairment;
import io.picsou.sim.scenario.Fault;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Measures a link with default settings and faulty replicas. */
record FaultCost(Setup setup, String name, List<Fault> faults) {
  /** Impairments begin after the senders have measured the healthy link. */
  private static final long FAULT_NANOS = 2_000_000_000;

  /** Covers the longest backoff, and the trial that follows it. */
  private static final int SECONDS = 36;

  /** Many cases are compared with the same crash, which is therefore simulated only once. */
  private static final Map<Run, ExperimentResult> RESULTS = new ConcurrentHashMap<>();

  private record Run(FaultCost cost, double entriesPerSecond) {}

  /** The thresholds, and how receivers verify entries. */
  enum Mode {
    CRASH,
    VOUCHING,
    /** Byzantine thresholds without vouching, as with commit proofs. */
    PROOFS
  }

  /** Two equal clusters, with a line of its own from each sender to each receiver. */
  record Setup(
      int replicas,
      Mode mode,
      int pairKilobits,
      int roundTripMillis,
      int bytes,
      boolean mixedSizes) {
    /**
     * Entries pile up after the gaps that a fault leaves. The warm-up must outlast their delivery,
     * which would inflate the throughput. That takes longer on slower lines.
     */
    int warmupSeconds() {
      return pairKilobits > 1_000 ? 10 : 26;
    }

    Cluster cluster(String id) {
      return new Cluster(
          id,
          0,
          IntStream.range(0, replicas).mapToObj(i -> new Replica(i, "", 1)).toList(),
          mode == Mode.CRASH ? Thresholds.crash(replicas) : Thresholds.byzantine(replicas));
    }
  }

  static Fault impaired(Peer peer, Impairment impairment) {
    return new Fault.Impaired(peer, impairment, FAULT_NANOS, Fault.NEVER);
  }

  static FaultCost ofCrashes(Setup setup, String name, List<Peer> dead) {
    Impairment death = new Impairment(Impairment.Kind.DEAD, 0);
    return new FaultCost(setup, name, dead.stream().map(peer -> impaired(peer, death)).toList());
  }

  /** Returns the same case, but with the faulty replicas dead. */
  FaultCost ifDead() {
    return ofCrashes(setup, "dead", victims());
  }

  /** Returns the throughput with a backlog, divided by the capacity between correct replicas. */
  double utilization() throws InterruptedException {
    return run(0).deliveredBytes() / remainingBytesPerSecond() / SECONDS;
  }

  /** Returns the mean latency at a steady load of half the capacity between correct replicas. */
  double latencySeconds() throws InterruptedException {
    int entryBytes = setup.bytes() + EntryCodec.OVERHEAD_BYTES;
    return run(remainingBytesPerSecond() / 2 / entryBytes).latencySeconds();
  }

  ExperimentResult run(double entriesPerSecond) throws InterruptedException {
    Run key = new Run(this, entriesPerSecond);
    if (!RESULTS.containsKey(key)) {
      Experiment experiment =
          new Experiment(
              Strategy.PICSOU,
              new Link("link", setup.cluster("A"), setup.cluster("B")),
              LinkOptions.defaults(),
              new Experiment.Load(setup.bytes(), entriesPerSecond),
              Experiment.Fault.NONE,
              Testbed.published()
                  .withRegions(
                      setup.pairKilobits() * 1_000L, setup.roundTripMillis() * 1_000_000L));
      Conditions conditions =
          new Conditions(setup.mode() == Mode.VOUCHING, setup.mixedSizes(), true, faults);
      RESULTS.put(
          key,
          new ExperimentRun(experiment, conditions, setup.warmupSeconds(), SECONDS)
              .run(done -> {}));
    }
    return RESULTS.get(key);
  }

  private double remainingBytesPerSecond() {
    return setup.pairKilobits() * 125.0 * correct(Side.SENDING) * correct(Side.RECEIVING);
  }

  private long correct(Side side) {
    return setup.replicas() - victims().stream().filter(peer -> peer.side() == side).count();
  }

  private List<Peer> victims() {
    return faults.stream().flatMap(fault -> fault.victims().stream()).toList();
  }

  @Override
  public String toString() {
    return "n=%s %s %s kbit/s%s: %s"
        .formatted(
            setup.replicas(),
            setup.mode(),
            setup.pairKilobits(),
            setup.mixedSizes() ? " mixed" : "",
            name);
  }
}
