package io.picsou.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.picsou.bench.connect.ConnectRound;
import io.picsou.bench.connect.Replicator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConnectTextTest {
  private static ConnectRound rate(double perSecond) {
    return new ConnectRound(perSecond, List.of());
  }

  @Test
  void theMedianRoundCounts() {
    Map<Replicator, List<ConnectRound>> all =
        new TreeMap<>(
            Map.of(
                Replicator.PICSOU, List.of(rate(0), rate(9_000), rate(3_000)),
                Replicator.MIRRORMAKER, List.of(rate(2_000))));
    assertThat(ConnectText.rates(all).lines())
        .containsExactly(
            "system          entries/s  x MIRRORMAKER",
            "PICSOU              3,000           1.50",
            "MIRRORMAKER         2,000           1.00");
  }

  @Test
  void oneRecordHasNoRate() {
    Map<Replicator, List<ConnectRound>> all =
        new TreeMap<>(
            Map.of(
                Replicator.PACKED, List.of(rate(0)),
                Replicator.MIRRORMAKER, List.of(rate(2_000))));
    assertThat(ConnectText.rates(all).lines())
        .hasSize(4)
        .contains("PACKED                  -              -")
        .last()
        .asString()
        .contains("--entries");
  }

  @Test
  void aRoundShowsItsRateOrItsLatency() {
    assertThat(ConnectText.round("warm-up 2", Replicator.PACKED, rate(12_345)))
        .isEqualTo("warm-up 2: PACKED 12,345 entries/s");
    assertThat(
            ConnectText.round(
                "profile", Replicator.PICSOU, new ConnectRound(0, List.of(1L, 7L, 9L))))
        .isEqualTo("profile: PICSOU median 7 ms");
  }

  @Test
  void latenciesAreShownWhereEntriesCameInSteps() {
    ConnectRound steps = new ConnectRound(0, List.of(1L, 2L, 3L, 1_000L));
    assertThat(ConnectText.latencies(Map.of(Replicator.PICSOU, List.of(steps))).lines())
        .containsExactly(
            "system          median ms      99 % ms", "PICSOU                  3        1,000");
  }
}
