package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.compare.CompareResult.SystemResult;
import io.picsou.lab.bench.replica.FaultMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tiny comparisons between real etcd clusters of three members. */
@Tag("slow")
@Timeout(300)
@Tag("alone")
class EtcdCompareIT {
  private static final int BYTES = 498;

  /** Updates per second; the tests are about what arrives, not about how fast. */
  private static final double LOAD = 100;

  private static final Timing SHORT = new Timing(0.5, 3, 1);

  /**
   * Longer, because reconciling receivers first repair keys that their own cluster has not written
   * yet.
   */
  private static final Timing RECONCILING = new Timing(2, 4, 1);

  @TempDir private Path directory;

  private CompareResult compare(List<String> systems, Target target) throws Exception {
    ThresholdOptions thresholds = new ThresholdOptions(Preset.CRASH, null, null);
    boolean duplex = target == Target.RECONCILE;
    CompareOptions options =
        new CompareOptions(
            systems,
            new ClusterOptions(3, 3, List.of(), thresholds, FaultMode.CORRECT, duplex),
            new Workload(BYTES, Source.ETCD, LOAD, true, target),
            duplex ? RECONCILING : SHORT,
            new Hosting(false, List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")),
            Map.of());
    options.check();
    return new Comparison(options, Picsou.class, "test", directory, (what, done) -> {}).run();
  }

  private static void assertReplicated(CompareResult result) {
    assertThat(result.problems()).isEmpty();
    for (SystemResult system : result.systems()) {
      RoundResult round = system.rounds().get(0);
      assertThat(round.entriesPerSecond()).as(system.name()).isPositive();
      assertThat(round.committedPerSecond()).as(system.name()).isPositive();
      assertThat(round.verdict().entries()).as(system.name()).isGreaterThan(100);
      assertThat(round.cpuSeconds().get("etcd")).as(system.name()).isPositive();
      assertThat(round.peakMegabytes().get("etcd")).as(system.name()).isGreaterThan(60);
    }
  }

  @Test
  void oneEtcdClusterBecomesACopyOfTheOther() throws Exception {
    CompareResult result = compare(List.of("PICSOU", "ATA", "KAFKA"), Target.ETCD);
    assertReplicated(result);
    for (SystemResult system : result.systems()) {
      RoundResult round = system.rounds().get(0);
      assertThat(round.latency().p50()).as(system.name()).isPositive();
      assertThat((double) round.latency().count())
          .as("%s, of all that was due, late or not", system.name())
          .isCloseTo(LOAD * round.seconds(), within(2.0));
    }
  }

  @Test
  void twoEtcdClustersWithSharedKeysConverge() throws Exception {
    CompareResult result = compare(List.of("PICSOU"), Target.RECONCILE);
    assertReplicated(result);
    assertThat(result.systems().get(0).rounds().get(0).perLink()).allMatch(rate -> rate > 0);
  }
}
