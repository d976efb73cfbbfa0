package io.picsou.sim.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.experiment.Experiment.Fault;
import io.picsou.sim.experiment.Experiment.Load;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that simulated throughput matches the limits that follow from counting copies. */
@Tag("slow")
@Tag("ci")
class ExperimentRunTest {
  private static final int MEGABYTE = 1_000_000;

  /** 100 entries of 1 MB per second, in and out of each replica. */
  private static final long NIC_BITS = 800_000_000;

  private static final double NIC_RATE = 100;

  /** The fraction of the full rate that must remain while receivers stall and catch up. */
  private static final double HELD_UP = 0.85;

  private static final int REPLICAS = 4;

  private static Cluster cluster(String id) {
    return cluster(id, 1, Thresholds.byzantine(REPLICAS));
  }

  /**
   * @param stake of the first replica; the others have 1
   */
  private static Cluster cluster(String id, long stake, Thresholds thresholds) {
    List<Replica> replicas =
        IntStream.range(0, REPLICAS).mapToObj(i -> new Replica(i, "", i == 0 ? stake : 1)).toList();
    return new Cluster(id, 0, replicas, thresholds);
  }

  private static Experiment experiment(Strategy strategy, Load load, Fault fault, Testbed testbed) {
    Link link = new Link("link", cluster("A"), cluster("B"));
    return new Experiment(strategy, link, LinkOptions.defaults(), load, fault, testbed);
  }

  private static Experiment onSlowCards(Strategy strategy, Fault fault) {
    Testbed testbed = Testbed.published().withNic(NIC_BITS);
    return experiment(strategy, new Load(MEGABYTE, 0), fault, testbed);
  }

  private static ExperimentResult run(Experiment experiment) throws InterruptedException {
    return new ExperimentRun(experiment, 3, 3).run(done -> {});
  }

  private static double rate(Strategy strategy) throws InterruptedException {
    return run(onSlowCards(strategy, Fault.NONE)).entriesPerSecond();
  }

  @Test
  void picsouIsAsFastAsOneCardAndSendsOneCopy() throws Exception {
    ExperimentResult result = run(onSlowCards(Strategy.PICSOU, Fault.NONE));
    assertThat(result.entriesPerSecond()).isCloseTo(NIC_RATE, within(4.0));
    assertThat(result.quacksPerSecond()).isCloseTo(NIC_RATE, within(4.0));
    assertThat(result.traffic().copies()).isCloseTo(1, within(0.05));
    assertThat(result.traffic().crossBytes()).isCloseTo(MEGABYTE, within(0.05 * MEGABYTE));
    assertThat(result.traffic().localBytes()).isCloseTo(3.0 * MEGABYTE, within(0.15 * MEGABYTE));
    assertThat(result.traffic().resent()).isZero();
    assertThat(result.traffic().dropped()).isZero();
  }

  @Test
  void baselinesAreLimitedByTheirCopies() throws Exception {
    assertThat(rate(Strategy.OST)).isCloseTo(REPLICAS * NIC_RATE, within(4.0));
    assertThat(rate(Strategy.ATA)).isCloseTo(NIC_RATE / REPLICAS, within(1.0));
    for (Strategy strategy : List.of(Strategy.LL, Strategy.OTU)) { // forwarders send n - 1 copies
      assertThat(rate(strategy)).isCloseTo(NIC_RATE / (REPLICAS - 1), within(1.0));
    }
  }

  @Test
  void receiversStayTogetherWhereOneIsAQuackByItself() throws Exception {
    long stake = 64;
    Thresholds thresholds = Thresholds.byzantine(stake + REPLICAS - 1);
    Link link = new Link("link", cluster("A", stake, thresholds), cluster("B", stake, thresholds));
    Experiment skewed =
        new Experiment(
            Strategy.PICSOU,
            link,
            LinkOptions.defaults(),
            new Load(MEGABYTE, 0),
            Fault.NONE,
            Testbed.published().withNic(NIC_BITS));
    // The receivers drift apart at first, so the warm-up is long.
    ExperimentResult result = new ExperimentRun(skewed, 20, 10).run(done -> {});
    // Pieces take any path with room, so the largest receiver need not forward them all.
    assertThat(result.entriesPerSecond()).isGreaterThan(0.9 * NIC_RATE);
    assertThat(result.traffic().dropped()).isZero();
  }

  @Test
  void theSameExperimentHasTheSameResults() throws Exception {
    Experiment experiment = onSlowCards(Strategy.PICSOU, Fault.CRASHED);
    assertThat(run(experiment)).isEqualTo(run(experiment));
  }

  @Test
  void crashedReplicasCostResendsAndNothingMore() throws Exception {
    ExperimentResult result = run(onSlowCards(Strategy.PICSOU, Fault.CRASHED));
    assertThat(result.entriesPerSecond()).isGreaterThan(0.4 * NIC_RATE);
    assertThat(result.traffic().resent()).isPositive();
    // Entries that were in flight when the measurement began arrive without being counted as sent.
    assertThat(result.traffic().copies()).isBetween(0.95, 1.2);
  }

  @Test
  void byzantineReceiversDoNotStopPicsou() throws Exception {
    for (Fault fault : List.of(Fault.ACK_INF, Fault.ACK_ZERO, Fault.ACK_DELAY)) {
      assertThat(run(onSlowCards(Strategy.PICSOU, fault)).entriesPerSecond())
          .as(fault.name())
          .isGreaterThan(0.5 * NIC_RATE);
    }
  }

  /** Stalls random receivers for up to a second, once or twice per second, as busy machines do. */
  private static void stallRandomly(ExperimentRun run, Random random, double untilSeconds) {
    for (double at = 1; at < untilSeconds; at += 0.2 + random.nextDouble()) {
      double length = random.nextDouble();
      int receiver = random.nextInt(REPLICAS);
      run.stall(receiver, (long) (at * 1e9), (long) ((at + length) * 1e9));
    }
  }

  @Test
  void stalledReceiversCatchUpOnASaturatedNetwork() throws Exception {
    // These seeds were found with this stripe size.
    LinkOptions shortStripes = withStripes(128 << 10);
    for (long seed : new long[] {1_003, 1_005, 1_025}) {
      assertComesBack(shortStripes, seed);
    }
    for (long seed : new long[] {1_003, 1_025}) {
      assertComesBack(LinkOptions.defaults(), seed);
    }
  }

  private static void assertComesBack(LinkOptions options, long seed) throws Exception {
    ExperimentRun run = slowWithoutFaults(options, new Load(10_000, 0), 10);
    stallRandomly(run, new Random(seed), 20);
    ExperimentResult result = run.run(done -> {});
    assertThat(result.entriesPerSecond()).as("seed " + seed).isGreaterThan(HELD_UP * 1_250);
  }

  /** The link does not wait for a minority of receivers, so catching up needs spare capacity. */
  @Test
  void aReceiverCatchesUpAfterALongStall() throws Exception {
    ExperimentResult result = afterLongStall(new Load(10_000, 800), 10);
    assertThat(result.entriesPerSecond()).isCloseTo(800, within(20.0));
    assertThat(result.traffic().copies()).isLessThan(1.05);
  }

  @Test
  void aCatchUpAdvancesWithoutSlowingASaturatedLink() throws Exception {
    // The receiver alternates between forwards and its catch-up, so this covers several such
    // cycles.
    ExperimentResult result = afterLongStall(new Load(10_000, 0), 120);
    assertThat(result.quacksPerSecond()).isGreaterThan(HELD_UP * 1_250);
    assertThat(result.entriesPerSecond()).as("the slowest receiver").isGreaterThan(HELD_UP * 1_250);
  }

  private static ExperimentResult afterLongStall(Load load, int seconds)
      throws InterruptedException {
    ExperimentRun run = slowWithoutFaults(LinkOptions.defaults(), load, seconds);
    run.stall(1, 6_000_000_000L, 12_500_000_000L);
    return run.run(done -> {});
  }

  /**
   * With a Byzantine receiver that acknowledges everything, the fastest correct receiver completes
   * a QUACK alone.
   */
  @Test
  void aStalledReceiverCatchesUpDespiteAByzantineOne() throws Exception {
    ExperimentRun run = new ExperimentRun(onSlowCards(Strategy.PICSOU, Fault.ACK_INF), 20, 10);
    run.stall(1, 6_000_000_000L, 8_000_000_000L);
    ExperimentResult result = run.run(done -> {});
    assertThat(result.entriesPerSecond()).isGreaterThan(0.95 * NIC_RATE);
    assertThat(result.traffic().copies()).isLessThan(1.05);
  }

  /** After such a start, one sender detects losses later than all others, and so never sees any. */
  @Test
  void deadPathsAreDetectedAfterASlowStart() throws Exception {
    long[][] starts = {{1, 0, 1_000}, {3, 1_250, 3_250}, {3, 1_500, 3_000}};
    for (long[] start : starts) {
      // The link continues during the stall, so the warm-up includes a catch-up.
      ExperimentRun run = new ExperimentRun(onSlowCards(Strategy.PICSOU, Fault.CRASHED), 10, 2);
      run.stall((int) start[0], start[1] * 1_000_000, start[2] * 1_000_000);
      assertThat(run.run(done -> {}).entriesPerSecond())
          .as("receiver %d stands still", start[0])
          .isGreaterThan(0.9 * NIC_RATE);
    }
  }

  @Test
  void longEntriesFillSlowCardsToo() throws Exception {
    ExperimentResult result = slowWithoutFaults(MEGABYTE, 60).run(done -> {});
    assertThat(result.entriesPerSecond()).isGreaterThan(0.95 * 12.5);
  }

  /** Uses NICs with 12.5 MB/s, and measures after 30 seconds. */
  private static ExperimentRun slowWithoutFaults(int bytes, int seconds) {
    return slowWithoutFaults(LinkOptions.defaults(), new Load(bytes, 0), seconds);
  }

  private static ExperimentRun slowWithoutFaults(LinkOptions options, Load load, int seconds) {
    Thresholds crashes = Thresholds.crash(REPLICAS);
    Link link = new Link("link", cluster("A", 1, crashes), cluster("B", 1, crashes));
    Testbed testbed = Testbed.published().withNic(100_000_000);
    return new ExperimentRun(
        new Experiment(Strategy.PICSOU, link, options, load, Fault.NONE, testbed), 30, seconds);
  }

  private static LinkOptions withStripes(int bytes) {
    LinkOptions usual = LinkOptions.defaults();
    return new LinkOptions(
        usual.stripe(),
        bytes,
        usual.phi(),
        usual.acks(),
        usual.sendWindowBytes(),
        usual.receiveWindowBytes(),
        usual.retentionBytes(),
        usual.ackInterval(),
        usual.minReorderWindow(),
        usual.maxReorderWindow());
  }

  @Test
  void onePairCarriesNoMoreThanItsLimitAndManyCarryMore() throws Exception {
    Testbed apart = Testbed.published().withRegions(16_000_000, 60_000_000);
    Load load = new Load(2_000, 1_400); // 2.8 MB/s where a pair carries 2
    assertThat(run(experiment(Strategy.LL, load, Fault.NONE, apart)).entriesPerSecond())
        .isBetween(900.0, 1_000.0);
    assertThat(run(experiment(Strategy.PICSOU, load, Fault.NONE, apart)).entriesPerSecond())
        .isCloseTo(1_400, within(15.0));
  }

  @Test
  void kafkaIsBoundByWhatBrokersCopy() {
    Testbed testbed = Testbed.published().withNic(NIC_BITS);
    Load load = new Load(MEGABYTE, 0);
    // Two copies to the other brokers and four to consumers leave each of three brokers.
    assertThat(KafkaBound.entriesPerSecond(experiment(Strategy.OST, load, Fault.NONE, testbed)))
        .isCloseTo(NIC_RATE / 2, within(0.01));
    Load slow = new Load(MEGABYTE, 7);
    assertThat(KafkaBound.entriesPerSecond(experiment(Strategy.OST, slow, Fault.NONE, testbed)))
        .isEqualTo(7);
  }

  @Test
  void theWatchCanCancelTheRun() {
    ExperimentRun run = new ExperimentRun(onSlowCards(Strategy.ATA, Fault.NONE), 1, 1);
    assertThatThrownBy(() ->
            run.run(done -> {
              throw new InterruptedException();
            }))
        .isInstanceOf(InterruptedException.class);
  }
}
