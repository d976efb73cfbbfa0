package io.picsou.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.picsou.cli.process.Interruption;
import io.picsou.lab.bench.compare.SenderLoss;
import io.picsou.lab.bench.rounds.Metrics;
import io.picsou.lab.bench.rounds.Results;
import io.picsou.lab.bench.rounds.Round;
import io.picsou.lab.bench.rounds.SystemResult;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison of the paper's protocols with which {@code picsou demo --compare} ends. */
@Tag("slow")
@Tag("alone")
class DemoComparisonIT {
  @TempDir private Path directory;

  @Test
  void everyProtocolKeepsItsGuarantee() throws Exception {
    Interruption.guard(interruption -> {
      assertComparison((Results) DemoComparison.run("test", directory, interruption).details());
      return 0;
    });
  }

  private static void assertComparison(Results results) {
    assertThat(results.problems()).isEmpty();
    assertThat(results.systems())
        .extracting(
            SystemResult::name,
            system -> Math.round(system.spread(Metrics.COPIES).orElseThrow().median()),
            system -> SenderLoss.of(system.rounds().get(0)))
        .containsExactlyInAnyOrder(
            tuple("PICSOU", 1L, SenderLoss.CONTINUES),
            tuple("OST", 1L, SenderLoss.LOSES_ENTRIES),
            tuple("ATA", 16L, SenderLoss.CONTINUES),
            tuple("LL", 1L, SenderLoss.STALLS),
            tuple("OTU", 2L, SenderLoss.CONTINUES));
    for (SystemResult system : results.systems()) {
      assertThat(system.spread(Round.RATE).orElseThrow().min()).as(system.name()).isPositive();
      assertThat(system.spread("verified entries").orElseThrow().min())
          .as(system.name())
          .isPositive();
    }
  }
}
