package io.picsou.sim.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.core.cluster.Cluster;
import io.picsou.core.cluster.Link;
import io.picsou.core.cluster.Replica;
import io.picsou.core.cluster.Thresholds;
import io.picsou.core.protocol.LinkOptions;
import io.picsou.core.protocol.Peer;
import io.picsou.core.strategy.Strategy;
import io.picsou.sim.net.Impairment;
import io.picsou.sim.scenario.Fault;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A saturated link pauses while the disks of some receivers stall. That must neither make senders
 * take over from each other, nor leave a receiver to a catch-up.
 */
class SlowDisksTest {
  private static final long MILLIS = 1_000_000;

  @ParameterizedTest
  @CsvSource({"3, 1, 1000", "4, 2, 1500"})
  void eachEntryStillCrossesOnce(int replicas, int stalled, long millis)
      throws InterruptedException {
    ExperimentRun run = run(replicas, List.of());
    for (int receiver = 0; receiver < stalled; receiver++) {
      run.stallDisk(receiver, 2_000 * MILLIS, (2_000 + millis) * MILLIS);
    }

    ExperimentResult result = run.run(done -> {});

    assertThat(result.traffic().resent()).isZero();
    assertThat(result.traffic().copies()).isBetween(0.98, 1.02);
  }

  @Test
  void aSenderThatCrashesDuringThePauseIsReplaced() throws InterruptedException {
    Impairment death = new Impairment(Impairment.Kind.DEAD, 0);
    ExperimentRun run =
        run(3, List.of(new Fault.Impaired(Peer.sender(1), death, 2_500 * MILLIS, Fault.NEVER)));
    run.stallDisk(0, 2_000 * MILLIS, 3_000 * MILLIS);

    // The first second has 16 MB, and each of the last four at least 9 MB from two senders.
    assertThat(run.run(done -> {}).deliveredBytes()).isGreaterThan(52_000_000);
  }

  /**
   * The link carries 16 MB/s, and has an eighth of the default windows, so that they fill quickly.
   */
  private static ExperimentRun run(int replicas, List<Fault> faults) {
    LinkOptions usual = LinkOptions.defaults();
    LinkOptions options =
        new LinkOptions(
            usual.stripe(),
            usual.stripeBytes(),
            usual.phi(),
            usual.acks(),
            usual.sendWindowBytes() / 8,
            usual.receiveWindowBytes() / 8,
            usual.retentionBytes() / 8,
            usual.ackInterval(),
            usual.minReorderWindow(),
            usual.maxReorderWindow());
    Experiment experiment =
        new Experiment(
            Strategy.PICSOU,
            new Link("link", cluster("A", replicas), cluster("B", replicas)),
            options,
            new Experiment.Load(10_000, 0),
            Experiment.Fault.NONE,
            Testbed.published().withRegions(128_000_000 / replicas / replicas, 2 * MILLIS));
    return new ExperimentRun(experiment, new Conditions(false, false, false, faults), 1, 7);
  }

  private static Cluster cluster(String id, int size) {
    List<Replica> replicas = IntStream.range(0, size).mapToObj(i -> new Replica(i, "", 1)).toList();
    return new Cluster(id, 0, replicas, Thresholds.crash(size));
  }
}
