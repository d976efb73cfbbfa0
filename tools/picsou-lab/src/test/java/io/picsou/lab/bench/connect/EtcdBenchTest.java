package io.picsou.lab.bench.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Round;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdBenchTest {
  private static Round round(double rate, double maxAge, Double equalAfter) {
    return new Metrics()
        .put(Round.RATE, rate)
        .put("max age s", maxAge)
        .put("equal after s", equalAfter)
        .round();
  }

  @Test
  void eachLoadHasItsMediansAndItsHighestAge() {
    Metrics run = new Metrics();

    EtcdBench.summarize(run, 5, List.of(round(4, 9, 2.0), round(6, 4, 4.0)));
    EtcdBench.summarize(run, 100, List.of());
    EtcdBench.summarize(run, 0, List.of(round(2_000, 6, 50.0), round(2_000, 6, null)));

    assertThat(run.round().metrics())
        .as("the copy has not caught up at the full load")
        .containsExactly(
            Map.entry("load 5: writes/s", 5.0),
            Map.entry("load 5: max age s", 9.0),
            Map.entry("load 5: equal after s", 3.0),
            Map.entry("full load: writes/s", 2_000.0),
            Map.entry("full load: max age s", 6.0));
  }
}
