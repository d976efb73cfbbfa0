package io.picsou.sim.scenario;

import static io.picsou.sim.scenario.SeededRandom.MICROS;
import static io.picsou.sim.scenario.SeededRandom.MILLIS;

import io.picsou.core.cluster.Link;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Side;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.NetworkOptions;
import io.picsou.sim.net.NetworkOptions.Chances;
import io.picsou.sim.net.NetworkOptions.Cpu;
import io.picsou.sim.net.NetworkOptions.Delays;
import io.picsou.sim.net.NetworkOptions.Rates;
import io.picsou.sim.node.NodeContext;
import io.picsou.sim.node.PayloadSizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates a whole scenario from one seed. A <i>history</i> is one simulated run of a scenario.
 *
 * <p>The result depends on the order of the calls to each random source, so adding, removing or
 * reordering one requires a new {@link #VERSION}.
 */
public final class ScenarioGenerator {
  /** Increase this whenever a change makes a seed generate a different history. */
  public static final int VERSION = 13;

  /** The minimum share of histories that run Picsou, if it is among the strategies. */
  private static final double PICSOU_SHARE = 0.5;

  /** The share of histories with commit proofs. One of them costs as much as ten without. */
  private static final double PROOFS_SHARE = 0.1;

  /**
   * The share of histories with reconfigurations or gaps that also have dead or Byzantine replicas.
   */
  private static final double FAILING_SHARE = 0.5;

  /** The share of Picsou's {@link Profile#STORM} histories that have reconfigurations. */
  private static final double RECONFIGURATION_SHARE = 0.3;

  /** The share of histories with crashes that also have rollbacks. */
  private static final double ROLLBACK_SHARE = 0.5;

  /** The seed offset of the separate random source for rollbacks. */
  private static final long ROLLBACK_SEED_OFFSET = 2_000_000_000;

  /** The share of Picsou's histories that have gaps. */
  private static final double GAPS_SHARE = 0.1;

  /** The seed offset of the separate random source for gaps. */
  private static final long GAP_SEED_OFFSET = 3_000_000_000L;

  /** The seed offset of the separate random source for forgeries. */
  private static final long FORGERY_SEED_OFFSET = 4_000_000_000L;

  /**
   * The share of all histories that have slow lines. One of them costs as much as several others.
   */
  private static final double SLOW_LINES_SHARE = 0.06;

  /** The seed offset of the separate random source for slow lines. */
  private static final long SLOW_LINE_SEED_OFFSET = 6_000_000_000L;

  /** The share of all histories that have slow NICs, which cost even more. */
  private static final double SLOW_NICS_SHARE = 0.02;

  /** Their seed offset. It was chosen so that the seeds of known failures keep their histories. */
  private static final long SLOW_NIC_SEED_OFFSET = 8_000_001_653L;

  /** The share of Picsou's histories that {@link VariantGenerator} varies. */
  private static final double VARIANT_SHARE = 0.5;

  /**
   * The seed offset of the separate random source for variants. It was chosen so that the seeds of
   * known failures are not varied.
   */
  private static final long VARIANT_SEED_OFFSET = 7_002_030_233L;

  /** The smallest cluster with equal stakes that tolerates a Byzantine replica. */
  private static final int MIN_BYZANTINE_CLUSTER = 4;

  private final long seed;
  private final SeededRandom random;
  private final SeededRandom gapRandom;
  private final Profile profile;
  private final Strategy strategy;
  private final boolean proofs;

  private ScenarioGenerator(long seed, List<Strategy> strategies, List<Profile> profiles) {
    this.seed = seed;
    this.random = new SeededRandom(seed);
    this.gapRandom = new SeededRandom(seed + GAP_SEED_OFFSET);
    List<Profile> others = profiles.stream().filter(each -> each != Profile.GAPS).toList();
    Profile chosen = others.isEmpty() ? Profile.RESTARTS : random.oneOf(others);
    boolean forcePicsou = strategies.contains(Strategy.PICSOU) && random.chance(PICSOU_SHARE);
    this.strategy = forcePicsou ? Strategy.PICSOU : random.oneOf(strategies);
    boolean gaps =
        isPicsou()
            && profiles.contains(Profile.GAPS)
            && (others.isEmpty() || gapRandom.chance(GAPS_SHARE));
    // The baseline strategies cannot be reconfigured while they run, so they restart instead.
    boolean restarts = chosen == Profile.EPOCHS && !isPicsou();
    if (gaps) {
      this.profile = Profile.GAPS;
    } else {
      this.profile = restarts ? Profile.RESTARTS : chosen;
    }
    this.proofs = random.chance(PROOFS_SHARE);
  }

  /** Generates a scenario with one of the given strategies and one of the given profiles. */
  public static Scenario generate(long seed, List<Strategy> strategies, List<Profile> profiles) {
    List<Profile> others =
        profiles.stream()
            .filter(each -> each != Profile.SLOW_LINES && each != Profile.SLOW_NICS)
            .toList();
    SeededRandom slowNicRandom = new SeededRandom(seed + SLOW_NIC_SEED_OFFSET);
    if (strategies.contains(Strategy.PICSOU)
        && profiles.contains(Profile.SLOW_NICS)
        && (slowNicRandom.chance(others.isEmpty() ? 0.5 : SLOW_NICS_SHARE)
            || profiles.stream().allMatch(Profile.SLOW_NICS::equals))) {
      return new SlowNicGenerator(slowNicRandom).scenario(seed);
    }
    SeededRandom slowLineRandom = new SeededRandom(seed + SLOW_LINE_SEED_OFFSET);
    boolean slowLines =
        strategies.contains(Strategy.PICSOU)
            && profiles.contains(Profile.SLOW_LINES)
            && (slowLineRandom.chance(SLOW_LINES_SHARE) || others.isEmpty());
    Scenario base =
        slowLines
            ? new SlowLineGenerator(slowLineRandom).scenario(seed)
            : new ScenarioGenerator(seed, strategies, others).scenario();
    SeededRandom variantRandom = new SeededRandom(seed + VARIANT_SEED_OFFSET);
    return base.setup().strategy() == Strategy.PICSOU && variantRandom.chance(VARIANT_SHARE)
        ? new VariantGenerator(variantRandom, base).scenario()
        : base;
  }

  private Scenario scenario() {
    ClusterGenerator clusters = new ClusterGenerator(random);
    int senders = clusters.size();
    int receivers = random.chance(0.4) ? senders : clusters.size();
    Link link = new Link("link", clusters.cluster("A", senders), clusters.cluster("B", receivers));
    long healAtNanos = random.between(100, 1_000) * MILLIS;
    boolean largeEntries = random.chance(0.1);
    LinkOptions options = options(largeEntries);
    Workload workload = workload(options, healAtNanos, senders + receivers, largeEntries);
    int mostReplicas = Math.max(senders, receivers);
    Rates rates =
        hasExactCounts() ? exactRates(options, workload, mostReplicas) : rates(largeEntries);
    Setup setup =
        new Setup(strategy, link, options, network(options, rates), nodeOptions(options), proofs);
    List<Fault> faults = withGaps(faults(link, healAtNanos), link, workload, healAtNanos);
    if (isPicsou()) {
      faults =
          new FaultGenerator(new SeededRandom(seed + FORGERY_SEED_OFFSET), healAtNanos, proofs)
              .forging(faults);
    }
    return new Scenario(seed, profile, setup, workload, faults, healAtNanos);
  }

  /** Returns whether the checkers count copies and resends exactly in this profile. */
  private boolean hasExactCounts() {
    return profile == Profile.CALM || profile == Profile.ACK_LIARS || profile == Profile.DEAD;
  }

  private LinkOptions options(boolean largeEntries) {
    int phi = random.oneOf(0, 1, 7, 63, 64, 65, 256, 256, 1024, 4096);
    long window = largeEntries ? 1L << random.between(16, 20) : 1L << random.between(11, 17);
    if (hasExactCounts()) {
      window = 1 << 22;
    } else if (proofs) {
      window = Math.max(window, 1 << 16);
    }
    Duration minWindow = Duration.ofMillis(random.between(10, 40));
    return new LinkOptions(
        random.oneOf(1, 1, 2, 3, 4, 4, 8, 16),
        random.oneOf(256, 4 << 10, 64 << 10),
        phi,
        acks(),
        window,
        window * random.between(2, 4),
        hasExactCounts() || random.chance(0.3) ? 1 << 22 : window / random.oneOf(1, 2, 8),
        Duration.ofNanos(random.between(500 * MICROS, 4 * MILLIS)),
        minWindow,
        minWindow.multipliedBy(random.between(20, 60)));
  }

  /** Chooses durable acknowledgments if there are crashes, which may affect more stake than u. */
  private LinkOptions.Acks acks() {
    return hasCrashes() || random.chance(0.8) ? LinkOptions.Acks.DURABLE : LinkOptions.Acks.MEMORY;
  }

  private Workload workload(
      LinkOptions options, long healAtNanos, int replicas, boolean largeEntries) {
    boolean lossless = profile == Profile.CALM || profile == Profile.ACK_LIARS;
    int maxEntries = replicas > 16 ? 500 : 1_200;
    if (proofs || (options.phi() < 8 && !lossless)) {
      maxEntries = 200;
    }
    int entries = largeEntries ? random.between(10, 60) : random.between(40, maxEntries);
    int bursts = random.chance(0.3) ? 100 : random.between(1, 8);
    List<Workload.Burst> list = new ArrayList<>();
    for (int i = 0; i < bursts; i++) {
      list.add(new Workload.Burst(i * healAtNanos / bursts, 1 + entries / bursts));
    }
    int maxBytes = largeEntries ? 30_000 : random.between(0, 200);
    int snapshotInterval =
        profile == Profile.GAPS ? gapRandom.between(2, Math.max(2, entries / 3)) : 0;
    return new Workload(
        list, new PayloadSizes(largeEntries ? 100 : 0, maxBytes, false), snapshotInterval);
  }

  private NetworkOptions network(LinkOptions options, Rates rates) {
    long minWindow = options.minReorderWindow().toNanos();
    boolean lossy = profile == Profile.NETWORK || profile == Profile.STORM;
    lossy |= profile == Profile.EPOCHS && random.chance(0.5);
    return new NetworkOptions(
        rates,
        new Delays(
            random.between(50 * MICROS, MILLIS),
            random.between(100 * MICROS, 40 * MILLIS),
            random.between(0, hasExactCounts() ? minWindow / 4 : minWindow),
            random.chance(0.7)),
        lossy
            ? new Chances(random.between(0, 30) / 100.0, random.between(0, 10) / 100.0)
            : Chances.FAIR,
        new Cpu(random.between(0, 3) * MICROS, random.between(0, 2)));
  }

  /** Chooses the bandwidths in bits per second, where 0 means unlimited. */
  private Rates rates(boolean largeEntries) {
    long slow = largeEntries ? 100_000_000L : 10_000_000L;
    return new Rates(
        random.oneOf(0L, 0L, slow, slow, 1_000_000_000L),
        random.oneOf(0L, 0L, 0L, 5_000_000L, 200_000_000L),
        1L << random.between(12, 20));
  }

  /**
   * Chooses rates that keep queueing delays within the reordering window, as exact counts require.
   */
  private Rates exactRates(LinkOptions options, Workload workload, int mostReplicas) {
    long nic = MinimumBandwidth.bitsPerSecond(workload, options, mostReplicas);
    long pair = MinimumBandwidth.bitsPerSecond(workload, options, 1);
    return new Rates(random.oneOf(0L, nic, 2 * nic), random.oneOf(0L, pair, 2 * pair), 1 << 24);
  }

  private NodeContext.Options nodeOptions(LinkOptions options) {
    return new NodeContext.Options(
        random.between(MICROS, options.minReorderWindow().toNanos() / (hasExactCounts() ? 4 : 2)),
        random.between(100 * MICROS, 20 * MILLIS),
        random.between(MILLIS, 100 * MILLIS),
        random.between(20, 2_000),
        random.between(1, 64),
        random.between(1, 10_000));
  }

  private List<Fault> faults(Link link, long healAtNanos) {
    FaultGenerator generator = new FaultGenerator(random, healAtNanos, proofs);
    boolean storm = profile == Profile.STORM;
    boolean epochs = profile == Profile.EPOCHS;
    boolean failing = profile == Profile.DEAD || storm;
    failing |= (epochs || profile == Profile.GAPS) && random.chance(FAILING_SHARE);
    boolean reconfigures = epochs || (storm && isPicsou() && random.chance(RECONFIGURATION_SHARE));
    List<Link> links =
        reconfigures
            ? generator.reconfigurations(link, failing ? MIN_BYZANTINE_CLUSTER : 1)
            : List.of(link);
    if (profile == Profile.ACK_LIARS) {
      generator.byzantineAcks(link.receiving());
    }
    if (failing) {
      boolean fromTheStart = profile == Profile.DEAD;
      generator.permanent(Side.SENDING, links.stream().map(Link::sending).toList(), fromTheStart);
      generator.permanent(
          Side.RECEIVING, links.stream().map(Link::receiving).toList(), fromTheStart);
    }
    addTransientFaults(generator, link);
    return withRollbacks(generator.faults(), link, healAtNanos);
  }

  /**
   * Adds rollbacks from a separate random source, so that the rest of the scenario is unchanged.
   */
  private List<Fault> withRollbacks(List<Fault> others, Link link, long healAtNanos) {
    SeededRandom rollbackRandom = new SeededRandom(seed + ROLLBACK_SEED_OFFSET);
    if (!hasCrashes() || !rollbackRandom.chance(ROLLBACK_SHARE)) {
      return others;
    }
    FaultGenerator generator = new FaultGenerator(rollbackRandom, healAtNanos, proofs);
    generator.rollbacks(link.receiving());
    return Stream.concat(
            generator.withRepeatedRollbacks(others).stream(), generator.faults().stream())
        .toList();
  }

  private List<Fault> withGaps(List<Fault> others, Link link, Workload workload, long healAtNanos) {
    if (profile != Profile.GAPS) {
      return others;
    }
    GapGenerator generator = new GapGenerator(gapRandom, workload, healAtNanos);
    List<Fault> gaps = generator.faults(link.sending(), link.receiving());
    return Stream.concat(generator.withFalseGapReports(others).stream(), gaps.stream()).toList();
  }

  private boolean hasCrashes() {
    return profile == Profile.RESTARTS
        || profile == Profile.EPOCHS
        || profile == Profile.GAPS
        || profile == Profile.STORM;
  }

  private void addTransientFaults(FaultGenerator generator, Link link) {
    boolean storm = profile == Profile.STORM;
    if (hasCrashes()) {
      generator.restarts(Side.SENDING, link.sending());
      generator.restarts(Side.RECEIVING, link.receiving());
    }
    if (profile == Profile.NETWORK || storm) {
      generator.slowdowns(Side.SENDING, link.sending());
      generator.slowdowns(Side.RECEIVING, link.receiving());
      generator.partitions(link.sending(), link.receiving());
    }
  }

  private boolean isPicsou() {
    return strategy == Strategy.PICSOU;
  }
}
