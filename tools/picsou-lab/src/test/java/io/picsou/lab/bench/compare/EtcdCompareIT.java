package io.picsou.lab.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.cli.Picsou;
import io.picsou.lab.bench.compare.ClusterOptions.Preset;
import io.picsou.lab.bench.compare.ClusterOptions.ThresholdOptions;
import io.picsou.lab.bench.compare.CompareOptions.Hosting;
import io.picsou.lab.bench.compare.CompareOptions.Source;
import io.picsou.lab.bench.compare.CompareOptions.Target;
import io.picsou.lab.bench.compare.CompareOptions.Timing;
import io.picsou.lab.bench.compare.CompareOptions.Workload;
import io.picsou.lab.bench.replica.FaultMode;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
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

  private Results compare(List<String> systems, Target target) throws Exception {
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
    return new Comparison(options, Picsou.class, "test", line -> {})
        .withCeiling(false)
        .run(directory);
  }

  private static void assertReplicated(Results result) {
    assertThat(result.problems()).isEmpty();
    for (SystemResult system : result.systems()) {
      Map<String, Double> metrics = system.rounds().get(0).metrics();
      for (String metric : List.of(Round.RATE, Metrics.COMMITTED, "CPU s of etcd")) {
        assertThat(metrics.get(metric)).as("%s of %s", metric, system.name()).isPositive();
      }
      assertThat(metrics.get("verified entries")).as(system.name()).isGreaterThan(100);
      assertThat(metrics.get("peak MB of etcd")).as(system.name()).isGreaterThan(60);
    }
  }

  @Test
  void oneEtcdClusterBecomesACopyOfTheOther() throws Exception {
    Results result = compare(List.of("PICSOU", "ATA", "KAFKA"), Target.ETCD);
    assertReplicated(result);
    for (SystemResult system : result.systems()) {
      assertThat(system.spread("latency p50 ms").orElseThrow().min())
          .as(system.name())
          .isPositive();
    }
  }

  @Test
  void twoEtcdClustersWithSharedKeysConverge() throws Exception {
    Results result = compare(List.of("PICSOU"), Target.RECONCILE);
    assertReplicated(result);
    Map<String, Double> metrics = result.systems().get(0).rounds().get(0).metrics();
    assertThat(metrics.get("entries/s from A")).isPositive();
    assertThat(metrics.get("entries/s from B")).isPositive();
  }
}
